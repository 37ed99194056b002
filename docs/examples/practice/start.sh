#!/usr/bin/env bash
# Starts a Vault that keeps everything in memory, a simulated pod and a mail server, for the tutorial. Run it in the top folder of an
# unpacked package. If a port is taken, change it here and in env.sh.
set -euo pipefail

listen=127.0.0.1:8210

# These are for your own Vault. Vault Enterprise needs its licence here too.
for name in $(compgen -e VAULT_); do
    [[ $name == VAULT_LICENSE* ]] || unset "$name"
done

vault_is_up() { vault status -address="http://$listen" >/dev/null 2>&1; }

if vault_is_up; then
    echo "error: a Vault already runs at $listen: stop it, or change the port in $0 and env.sh" >&2
    exit 1
fi

mkdir -p practice/plugins
cd practice
echo "plugin_directory = \"$(pwd -P)/plugins\"" >vault.hcl
vault server -dev -dev-listen-address="$listen" -dev-root-token-id=practice -dev-no-store-token -config=vault.hcl >vault.log 2>&1 &
server=$!
trap 'kill "$server" 2>/dev/null || true' EXIT

until vault_is_up; do
    if ! kill -0 "$server" 2>/dev/null; then
        echo "error: Vault did not start: $(cat vault.log)" >&2
        exit 1
    fi
    sleep 1
done

../bin/oracle-financials-sim serve --listen 127.0.0.1:8443 --control 127.0.0.1:8444 \
    --domain 127.0.0.1:8445 --smtp 127.0.0.1:2525 --ca-file pod-ca.pem | tee inbox.txt
