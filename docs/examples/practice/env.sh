# shellcheck shell=bash
# Prepares a terminal for the tutorial, while start.sh runs. Source it in the top folder of the unpacked package.

# These come first, so that no command of the tutorial reaches your own Vault if a later line fails.
# shellcheck disable=SC2046
unset VAULT_ADDR $(env | grep -o '^VAULT_[A-Z_]*')
export VAULT_ADDR=http://127.0.0.1:8210 VAULT_TOKEN=practice

export PATH="$PWD/bin:$PATH"
cd practice || return
export ORACLE_FINANCIALS_SIM_CONTROL=127.0.0.1:8444
export MOUNT=oracle-financials POD_URL=https://localhost:8443 DOMAIN=https://localhost:8445 CA=pod-ca.pem
export DIRECTORY_CLIENT=0a1b2c SMTP_SERVER=127.0.0.1:2525

# Create a user and an OAuth client, as an Oracle administrator would.
printf Summer-Ledger-26 >password.txt
printf Winter-Ledger-26 >client-secret.txt
oracle-financials-sim user add TEST_USER --access GL=granted --password-file password.txt
oracle-financials-sim client add "$DIRECTORY_CLIENT" --secret-file client-secret.txt --roles user_administrator,security_administrator

# Skip the hour for which a pod rejects logins after an unlock.
oracle-financials-sim switch set no_api_lock_lag=true >/dev/null
