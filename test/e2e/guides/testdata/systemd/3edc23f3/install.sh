#!/usr/bin/env bash
# Installs what the agent's command setup has written as a systemd service, and tests it. Run it as root:
#
#   deploy/systemd/install.sh agent.yaml
#
# The service is named after the file, so agent-erp-test.yaml becomes oracle-financials-agent-erp-test. The script overwrites no file,
# and can be run again after a failure.
set -euo pipefail
umask 022

fail() {
    echo "error: $*" >&2
    exit 1
}

# put MODE TARGET writes standard input to a new file. It accepts a file that has this content already.
put() {
    if [ -e "$2" ]; then
        cmp -s - "$2" || fail "$2 exists with other content: change the installed service there, or uninstall it first"
    else
        install -D -m "$1" /dev/stdin "$2"
    fi
}

config=${1:?name the file that setup has written, such as agent.yaml}
stem=$(basename "$config" .yaml)
folder=$(dirname "$config")/$stem.d
name=oracle-financials-$stem
agent=/usr/local/bin/oracle-financials-agent
here=$(dirname "$0")

[ "$(id -u)" = 0 ] || fail "only root can install a service: put sudo before the command"
[ -d /run/systemd/system ] || fail "systemd does not run on this machine: start the agent under another supervisor"
[[ $stem =~ ^[A-Za-z0-9_.-]+$ && -f $config && -f $folder/secret-id ]] || fail "$config is not a result of setup: name a file such as agent.yaml"
[ ! -e "$folder/state/agent.lock" ] || flock -n "$folder/state/agent.lock" true || fail "an agent runs with $config: stop it first"

# The service cannot read root's files, so systemd hands it a copy of each secret.
text=$(<"$config")
text=${text//"./$stem.d/state"//var/lib/$name}
text=${text//"./$stem.d/vault-ca.pem"//etc/$name/vault-ca.pem}
text=${text//"./$stem.d/"//run/credentials/$name.service/}
if grep -qE "^[^#]*: +[\"']?\.\.?/" <<<"$text"; then
    fail "$config names a file by a relative path outside ./$stem.d/, which the service would not find: move the file there"
fi

put 0644 "/etc/$name/agent.yaml" <<<"$text"
put 0644 "/etc/systemd/system/$name.service" <"$here/oracle-financials-agent.service"
for file in "$folder"/*; do
    base=$(basename "$file")
    case $base in
    state) [ -e "/var/lib/$name" ] || cp -R "$file" "/var/lib/$name" ;; # so that open problems are not announced again
    vault-ca.pem) put 0644 "/etc/$name/$base" <"$file" ;;
    role-id | secret-id | environment) put 0600 "/etc/$name/$base" <"$file" ;;
    *)
        put 0600 "/etc/$name/$base" <"$file"
        printf '[Service]\nLoadCredential=%s:%s\n' "$base" "/etc/$name/$base" | put 0644 "/etc/systemd/system/$name.service.d/$base.conf"
        ;;
    esac
done

# Other agents and proxies may run the installed binary, so only an upgrade replaces it.
[ -e "$agent" ] || install -m 0755 "$here/../../bin/oracle-financials-agent" "$agent"

systemctl daemon-reload
systemctl enable --quiet "$name.service"
systemctl restart "$name.service" || fail "the service does not start: see journalctl --unit $name"

# as_service ARGUMENTS runs the agent with the service's configuration and variables, and without those of this shell.
as_service() {
    # shellcheck disable=SC2016
    env -i /bin/sh -ac '[ ! -e "$0" ] || . "$0"; exec "$@"' "/etc/$name/environment" "$agent" "$@" --config "/etc/$name/agent.yaml"
}

advice="if it needs variables such as HTTPS_PROXY or SSL_CERT_FILE, put them into /etc/$name/environment, and run this script again"
states=$(as_service status) || [ $? -lt 3 ] || fail "the service runs, but does not know the state of every user: $advice"$'\n'"$states"
as_service notify test || fail "the service runs, but cannot notify anybody: $advice"
echo "The service $name runs. From now on, its configuration is /etc/$name/agent.yaml."
