package main

func monitoring() chapter {
	const agent = "oracle-financials-agent "
	return chapter{title: "The agent monitors the integrations", steps: []step{
		{
			say: "Vault itself sends no notifications about these states, but the agent does. Its Vault policy allows it to " +
				"read every state and to start checks, but not to read or choose passwords.",
			run: agent + "policy", show: []string{"path"}, want: []string{`path "oracle-financials/report"`},
		},
		{
			say: "The table shows problems first, and the text below it describes what to do. Schedulers can use the exit code, which is 2 for critical.",
			run: agent + "status", exit: 2, want: []string{"ap-prod", "rejected", "gl-prod"},
		},
		{
			say: "The agent can also write this in the format of monitoring systems. This example shows the integration without a problem.",
			run: agent + "status gl-prod --output nagios", want: []string{"OK"},
		},
		{
			say: "This command shows which checks and rotations are due. The engine has its own schedule, so nothing is left to do.",
			run: agent + "plan", exit: 2, show: []string{"oracle-financials:"}, want: []string{"0 due"},
		},
	}}
}
