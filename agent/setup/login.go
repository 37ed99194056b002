package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/deploy/policies"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// role returns the name of the agent's AppRole and of its Vault policy.
func (r *run) role() string { return "oracle-financials-agent" + mountSuffix(r.Mount) }

func (r *run) rolePath() string { return "auth/approle/role/" + r.role() }

// createLogin creates what the agent's login lacks, and then reads the mount with it. If an earlier run has saved the login, the person
// needs no capability for it.
func (r *run) createLogin(ctx context.Context) error {
	// Another login is not even tried, because its secret may work only once.
	if own, _ := filepath.Abs(r.file(secretIDFile)); r.kept != nil && r.kept.Vault.Auth.SecretIDFile != own {
		r.sayf("keeps the login in %s, which was not tried", r.ConfigFile)
		return nil
	}

	switch {
	case !exists(r.file(secretIDFile)):
		if err := r.createRole(ctx); err != nil {
			return err
		}

		r.may(ctx, r.Vault, r.rolePath()+"/role-id", "read")
		r.may(ctx, r.Vault, r.rolePath()+"/secret-id", "update")
		if err := r.change("save its login in "+r.folder(), "login saved in "+r.folder(), func() error { return r.saveLogin(ctx) }); err != nil {
			return err
		}
	case r.rehearsal:
		if err := r.TryAgent(ctx, r.agentVault()); err != nil {
			return fmt.Errorf("the agent's saved login fails (%w): for a new one, delete role-id, secret-id and any vault-ca.pem in %s", err, r.folder())
		}
	}

	return r.change("log in with the AppRole "+r.role(), "logs in with the AppRole "+r.role(), func() error {
		if err := r.TryAgent(ctx, r.agentVault(), r.Mount); err != nil {
			return fmt.Errorf("the agent cannot work with the AppRole %s (%w); if Vault had that role or its policy before, "+
				"add what `%s policy --mount %s` prints", r.role(), err, shell.Quote(r.Program), shell.Quote(r.Mount))
		}
		return nil
	})
}

// createRole creates the agent's policy, the auth method and the role, each unless it exists.
func (r *run) createRole(ctx context.Context) error {
	policyPath := "sys/policies/acl/" + r.role()
	policy, policyErr := r.read(ctx, r.Vault, policyPath)
	methods, methodsErr := r.read(ctx, r.Vault, "sys/auth")
	role, roleErr := r.read(ctx, r.Vault, r.rolePath())
	if err := cmp.Or(policyErr, methodsErr, roleErr); err != nil {
		return err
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
			return err
		}
	}
	return nil
}

// saveLogin writes the files with which the agent logs in. The secret ID comes last, because its file shows that the others exist. A new
// secret ID leaves the role's other ones valid.
func (r *run) saveLogin(ctx context.Context) error {
	if r.VaultCAFile != "" {
		certificates, err := os.ReadFile(r.VaultCAFile)
		if err != nil {
			return fmt.Errorf("read Vault's CA: %w", err)
		}
		if err := r.save(vaultCAFile, secret.New(string(certificates))); err != nil {
			return err
		}
	}

	role, err := r.read(ctx, r.Vault, r.rolePath()+"/role-id")
	if err != nil {
		return err
	}
	roleID, _ := role["role_id"].(string)

	issued, err := r.Vault.Logical().WriteWithContext(ctx, r.rolePath()+"/secret-id", nil)
	if err != nil {
		return vaultError("write "+r.rolePath()+"/secret-id", err)
	}
	if issued == nil || roleID == "" {
		return errors.New("the role " + r.role() + " has returned no login: check it with vault read " + r.rolePath())
	}
	secretID, _ := issued.Data["secret_id"].(string)

	if err := r.save(roleIDFile, secret.New(roleID)); err != nil {
		return err
	}
	return r.save(secretIDFile, secret.New(secretID))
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
