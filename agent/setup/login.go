package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/deploy/policies"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// roleOf returns the name of the AppRole and of the Vault policy of a mount's agent.
func roleOf(mount string) string { return "oracle-financials-agent" + mountSuffix(mount) }

func (r *run) role() string { return roleOf(r.Mount) }

func (r *run) rolePath() string { return "auth/approle/role/" + r.role() }

// Policy returns the Vault policy with which a person can set up each of the mounts.
func Policy(mounts ...string) string {
	var texts []string
	for _, mount := range mounts {
		texts = append(texts, policies.SetupOf(mount, roleOf(mount)))
	}
	return strings.Join(texts, "\n")
}

// createLogin creates what the agent's login lacks, and then reads the mount with it. If an earlier run has saved the login, the person
// needs no capability for it.
func (r *run) createLogin(ctx context.Context) (err error) {
	// Another login is not even tried, because its secret may work only once.
	if own, _ := filepath.Abs(r.file(secretIDFile)); r.kept != nil && r.kept.Vault.Auth.SecretIDFile != own {
		r.sayf("keeps the login in %s, which was not tried", r.ConfigFile)
		return nil
	}

	var limits secretIDLimits
	if exists(r.file(secretIDFile)) {
		limits, err = r.checkSavedLogin(ctx)
	} else {
		limits, err = r.issueLogin(ctx)
	}
	if err != nil {
		return err
	}

	err = r.change("log in with the AppRole "+r.role(), "logs in with the AppRole "+r.role(), func() error {
		if err := r.TryAgent(ctx, r.agentVault(), r.Mount); err != nil {
			return fmt.Errorf("the agent cannot work with the AppRole %s (%w). If Vault had that role or its policy before, add what `%s policy "+
				"--mount %s` prints", r.role(), err, shell.Quote(r.Program), shell.Quote(r.Mount))
		}
		return nil
	})
	if err != nil {
		return err
	}

	if end := limits.endAfterTrial(); end != "" {
		r.notef("The role limits the agent's secret ID, which %s. After that, the agent cannot log in, and watches nothing. For a new secret ID, "+
			"delete %s and run setup again. For a secret ID that lasts, first ask Vault's administrator to set the role's secret_id_ttl and "+
			"secret_id_num_uses to 0.",
			end, r.file(secretIDFile))
	}
	return nil
}

// checkSavedLogin returns the limits of the secret ID that an earlier run has saved. The rehearsal also tries it, unless that would use up
// one of its logins.
func (r *run) checkSavedLogin(ctx context.Context) (secretIDLimits, error) {
	advice := "for a new secret ID, delete role-id, secret-id and any vault-ca.pem in " + r.folder()
	limits := r.lookUpSecretID(ctx)
	switch {
	case limits.uses == 1:
		return limits, errors.New("the agent's saved secret ID works for only one more login, which a trial would use up: " + advice)
	case limits.uses > 0 || !r.rehearsal:
		return limits, nil
	}

	if err := r.TryAgent(ctx, r.agentVault()); err != nil {
		return limits, fmt.Errorf("the agent's saved login fails (%w): %s", err, advice)
	}
	return limits, nil
}

// issueLogin creates the role if necessary, and saves a new login. It returns the limits of the secret ID.
func (r *run) issueLogin(ctx context.Context) (limits secretIDLimits, err error) {
	r.may(ctx, r.Vault, r.rolePath()+"/role-id", "read")
	r.may(ctx, r.Vault, r.rolePath()+"/secret-id", "update")
	if limits, err = r.createRole(ctx); err != nil {
		return limits, err
	}

	err = r.change("save its login in "+r.folder(), "login saved in "+r.folder(), func() (err error) {
		limits, err = r.saveLogin(ctx)
		return err
	})
	if err == nil && r.kept != nil {
		r.notef("A service has its own copy of the login, so give the service the new login as root: deploy/systemd/install.sh %s", shell.Quote(r.ConfigFile))
	}
	return limits, err
}

// createRole creates the agent's policy, the auth method and the role, each unless it exists. It returns the limits that the role gives
// a secret ID.
func (r *run) createRole(ctx context.Context) (secretIDLimits, error) {
	policyPath := "sys/policies/acl/" + r.role()
	policy, policyErr := r.read(ctx, r.Vault, policyPath)
	methods, methodsErr := r.read(ctx, r.Vault, "sys/auth")
	role, roleErr := r.read(ctx, r.Vault, r.rolePath())
	if err := cmp.Or(policyErr, methodsErr, roleErr); err != nil {
		return secretIDLimits{}, err
	}

	limits := limitsOf(role, clock.Now())
	if limits.uses == 1 {
		return limits, fmt.Errorf("a secret ID of the role %s works only once, but the agent logs in at every start: "+
			"ask Vault's administrator to run `vault write %s secret_id_num_uses=0`", r.role(), r.rolePath())
	}

	var missing []creation
	if policy == nil {
		fields := map[string]any{"policy": policies.Agent.ForMounts(r.Mount)}
		missing = append(missing, creation{"write its policy", "policy written", policyPath, []string{"update"}, fields})
	}
	if methods["approle/"] == nil {
		fields := map[string]any{"type": "approle"}
		missing = append(missing, creation{"enable AppRole", "AppRole enabled", "sys/auth/approle", []string{"update", "sudo"}, fields})
	}
	if role == nil {
		fields := map[string]any{"token_policies": r.role(), "token_period": "1h"}
		missing = append(missing, creation{"create its role", "role created", r.rolePath(), []string{"create"}, fields})
	}

	for _, part := range missing {
		if err := r.create(ctx, r.Vault, part); err != nil {
			return limits, err
		}
	}
	return limits, nil
}

// saveLogin writes the files with which the agent logs in. The secret ID comes last, because its file shows that the others exist. A new
// secret ID leaves the role's other ones valid.
func (r *run) saveLogin(ctx context.Context) (secretIDLimits, error) {
	if r.VaultCAFile != "" {
		certificates, err := os.ReadFile(r.VaultCAFile)
		if err != nil {
			return secretIDLimits{}, fmt.Errorf("read Vault's CA: %w", err)
		}
		if err := r.save(vaultCAFile, secret.New(string(certificates))); err != nil {
			return secretIDLimits{}, err
		}
	}

	role, err := r.read(ctx, r.Vault, r.rolePath()+"/role-id")
	if err != nil {
		return secretIDLimits{}, err
	}
	roleID, _ := role["role_id"].(string)

	issued, err := r.send(ctx, r.Vault, r.rolePath()+"/secret-id", map[string]any{})
	if err != nil {
		return secretIDLimits{}, vaultError("write "+r.rolePath()+"/secret-id", err)
	}
	secretID, _ := issued["secret_id"].(string)
	if secretID == "" || roleID == "" {
		return secretIDLimits{}, errors.New("the role " + r.role() + " has returned no login: check it with vault read " + r.rolePath())
	}

	if err := r.save(roleIDFile, secret.New(roleID)); err != nil {
		return secretIDLimits{}, err
	}
	return limitsOf(issued, clock.Now()), r.save(secretIDFile, secret.New(secretID))
}

// agentVault returns the settings with which the agent reaches Vault.
func (r *run) agentVault() config.Vault {
	if r.kept != nil {
		return r.kept.Vault
	}

	vault := config.Vault{
		Address:   r.vaultAddress(),
		Namespace: r.Engine.Namespace(),
		Auth:      config.Auth{Method: config.MethodAppRole, RoleIDFile: r.file(roleIDFile), SecretIDFile: r.file(secretIDFile)},
	}
	if exists(r.file(vaultCAFile)) {
		vault.CACert = r.file(vaultCAFile)
	}
	return vault
}
