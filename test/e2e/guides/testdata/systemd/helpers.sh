# The beginning of the scripts that TestServiceIsChangedByItsScript and TestReleasedServiceLosesNothing run as root.
S=oracle-financials-agent
trap 'test -e /work/well || journalctl --lines 40' EXIT
cd /work

install_service() { deploy/systemd/install.sh "$@" agent.yaml >out 2>&1 && cat out || { cat out; return 1; }; }
not() { if "$@"; then exit 1; fi; }

# refused ARGUMENTS runs the script, which must fail and leave the files and the state of the service as they were.
installed() { find /etc/$S /etc/systemd/system /usr/local/bin -type f -printf '%m ' -exec sha256sum {} \; 2>/dev/null | sort; systemctl is-active $S || true; }
refused() {
    local before
    before=$(installed || true)
    not install_service "$@"
    test "$before" = "$(installed || true)"
}

# got KIND prints how many messages of a kind the test's servers have received, and await KIND waits for the first.
got() { curl --silent --fail "$MONITOR/count/$1"; }
await() { for _ in $(seq 90); do [ "$(got "$1")" = 0 ] || return 0; sleep 1; done; return 1; }

# tests_are MAIL WEBHOOK compares the numbers of test messages so far. The first mail is that of setup.
tests_are() { test "$(got mail-test) $(got webhook-test)" = "$*"; }

add_webhook() {
    printf '  - name: tickets\n    type: webhook\n    url: %s/webhook\n    secret_file: %s\n' "$MONITOR" "$2" >>"$1"
}
new_secret() { echo "whsec_$(head -c 32 /dev/urandom | base64)"; }

lock_reaches_both() {
    curl --silent --fail "$MONITOR/lock"
    vault write oracle-financials/check/gl-prod force=true
    await mail-lock
    await webhook-lock
}
