# Creates an integration if it is missing, and otherwise writes only its settings. The password is sent only once, so the playbook
# keeps working after a rotation or a change by hand.
#
#     ansible-playbook integration.yaml --extra-vars @login.yaml
#
# Write login.yaml as follows, and encrypt it with ansible-vault. Without !unsafe, Ansible treats braces in the password as a
# template, and may change the password or print it.
#
#     oracle_mount: oracle-financials
#     oracle_integration: gl-prod
#     oracle_url: https://abcd.fa.us2.oraclecloud.com
#     oracle_username: API_GL
#     oracle_password: !unsafe 'PASSWORD'
#
# The playbook reads VAULT_ADDR and VAULT_TOKEN, and if they are set VAULT_NAMESPACE and VAULT_CACERT. The token needs the Vault policy
# deploy/policies/operator.hcl. With --check, Ansible skips both writes, and so reports no change.

- name: Manage an integration
  hosts: localhost
  gather_facts: false
  vars:
    # Rotations and moves change these, so they are for the creation only.
    login:
      server_url: "{{ oracle_url }}"
      username: "{{ oracle_username }}"
      password: "{{ oracle_password }}"
      ca_cert: "{{ oracle_ca_cert | default('') }}"
    # Write lists as lists and durations in seconds, as the engine returns them. Otherwise every run reports a change.
    settings:
      policy: default
      modules: [GL, AP]
      timeout: 45
  module_defaults:
    ansible.builtin.uri:
      url: "{{ lookup('env', 'VAULT_ADDR') | regex_replace('/$', '') }}/v1/{{ oracle_mount }}/integrations/{{ oracle_integration }}"
      headers:
        X-Vault-Token: "{{ lookup('env', 'VAULT_TOKEN') }}"
        X-Vault-Namespace: "{{ lookup('env', 'VAULT_NAMESPACE') }}"
      ca_path: "{{ lookup('env', 'VAULT_CACERT') | default(omit, true) }}"
      body_format: json
      timeout: 90 # a write waits for Oracle
  tasks:
    - name: Write the integration
      no_log: true # the requests contain the token and the password
      block:
        - name: Read the integration
          ansible.builtin.uri:
            status_code: [200, 404]
          check_mode: false
          register: stored

        - name: Create it if it is missing
          ansible.builtin.uri:
            method: POST
            body: "{{ settings | combine(login) }}"
          when: stored.status == 404
          changed_when: true

        - name: Write only its settings
          ansible.builtin.uri:
            method: POST
            body: "{{ settings }}"
          when: stored.status == 200 and stored.json.data != stored.json.data | combine(settings)
          changed_when: true
      rescue:
        # Only the result of a request is shown, because an error about a variable can quote the password.
        - name: Show the error that no_log hides
          no_log: false
          ansible.builtin.fail:
            msg: >-
              {{ ansible_failed_result.json.errors | default(ansible_failed_result.msg) if 'status' in ansible_failed_result
                 else 'No request was sent: check VAULT_ADDR and the variables in login.yaml.' }}
