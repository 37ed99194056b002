#!/usr/bin/env bash
# Installs the agent as a systemd service with the configuration in agent.yaml and agent.d, and tests that service. Run it as root, and again
# after each change of those files:
#
#   deploy/systemd/install.sh [--force] agent.yaml
#
# The service is named after the file, so agent-erp-test.yaml becomes oracle-financials-agent-erp-test. If the test fails, the script
# restores what was installed before. It refuses to replace a file that somebody has changed below /etc. With --force, it keeps that file
# under another name, and goes on.
set -euo pipefail
shopt -s nullglob inherit_errexit
umask 022

# fail LINES prints an error with its advice, and exits.
fail() {
    printf 'error: ' >&2
    printf '%s\n' "$@" >&2
    exit 1
}

force=false
if [ "${1-}" = --force ]; then
    force=true
    shift
fi
[[ $# == 1 && $1 != -* ]] || fail "name the file that setup has written: $0 [--force] agent.yaml"

config=$1
stem=$(basename "$config" .yaml)
folder=${config%.yaml}.d
here=$(dirname "$0")
packaged=$here/../../bin/oracle-financials-agent

name=oracle-financials-$stem
agent=/usr/local/bin/oracle-financials-agent
unit=/etc/systemd/system/$name.service
etc=/etc/$name
state=/var/lib/$name
credentials=/run/credentials/$name.service

# Without these two records, the script could tell neither its own copies from changed ones, nor a tested receiver from a new one.
installed=$etc/.installed # the configuration's path, and then the checksum and path of each copy
tested=$etc/.tested       # the name and checksum of each receiver that has passed its test

# is_certificate FILE reports whether FILE has only public certificates. Proxies and the sweep share the file environment with the agent, so
# every service must be able to read a CA that it names.
is_certificate() {
    grep -q '^-----BEGIN CERTIFICATE-----' "$1" && ! grep -q 'PRIVATE KEY' "$1"
}

checksum() {
    sha256sum | cut -d ' ' -f 1
}

# check_source refuses what the service could not use. It sets files to the names in agent.d, and digests to a line for each receiver.
check_source() {
    [ "$(id -u)" = 0 ] || fail "only root can install a service: put sudo before the command"
    [ -d /run/systemd/system ] || fail "systemd does not run on this machine: start the agent under another supervisor"
    [ -x "$packaged" ] || fail "$packaged is missing: run the script in an unpacked package, or in the built source"
    [[ -f $config && -d $folder ]] || fail "$config or the folder $folder does not exist: give the path of the file that setup has written"
    [[ $stem =~ ^[A-Za-z0-9_.-]+$ ]] || fail "a service cannot be named after $config: use only letters, digits, _, - and . in the file's name"
    [ ! -e "$folder/state/agent.lock" ] || flock -n "$folder/state/agent.lock" true || fail "an agent runs with $config: stop it first"

    local file base
    files=()
    for file in "$folder"/*; do
        base=${file##*/}
        [[ $base != state && $base != *~ ]] || continue
        [ -f "$file" ] || fail "$file is not a file: $folder may hold only files, and the folder state"
        [[ $base =~ ^[A-Za-z0-9_][A-Za-z0-9_.-]*$ && $base != agent.yaml ]] ||
            fail "the service cannot get a file named $file: rename it with letters, digits, _, - and . only, or remove it"
        files+=("$base")
    done

    for file in "$config" "$folder/environment"; do
        ! grep -qsaP '\x00' "$file" || fail "$file is not in UTF-8: save it as UTF-8"
    done
    if grep -qsE '^\s*export\s' "$folder/environment"; then
        fail "$folder/environment has a line that begins with export, which systemd ignores: write only NAME=VALUE"
    fi

    digests=$(env -i ORACLE_FINANCIALS_AGENT_STATE_DIR="$state" "$packaged" notify digests --config "$config") ||
        fail "nothing was changed: correct $config, and run this script again"
}

# with_service_paths FILE prints FILE with the paths at which the service finds what is in agent.d. The service cannot read root's files, so
# systemd hands it a copy of each secret.
with_service_paths() {
    local own="\./${stem//./\\.}\.d" end='([^A-Za-z0-9_.-]|$)' base
    local rules=(-e "s#$own/state$end#$state\1#g")
    for base in "${files[@]}"; do
        if is_certificate "$folder/$base"; then
            rules+=(-e "s#$own/${base//./\\.}$end#$etc/$base\1#g")
        fi
    done
    LC_ALL=C sed -E "${rules[@]}" -e "s#$own/#$credentials/#g" "$1"
}

# plan MODE TARGET saves standard input as the content that TARGET is to have.
plan() {
    install -D -m "$1" /dev/stdin "$work/new$2"
    planned+=("$2")
}

# plan_copies plans the service's copy of the configuration, and the drop-ins that hand it the files of agent.d.
plan_copies() {
    local text line base mode
    text=$(with_service_paths "$config")
    if line=$(grep -m 1 -nE "^[^#]*: +[\"']?\.\.?/" <<<"$text"); then
        fail "line ${line%%:*} of $config has a relative path outside ./$stem.d/, which the service would not find." \
            "Move that file into $folder, and write ./$stem.d/NAME. For state_dir, write ./$stem.d/state."
    fi

    planned=()
    plan 0644 "$etc/agent.yaml" <<<"$text"

    # The unit lists the files of AppRole, which another login lacks. This name sorts first, so that it clears no other drop-in's list.
    plan 0644 "$unit.d/0-clear.conf" <<<$'[Service]\nLoadCredential='
    for base in "${files[@]}"; do
        if [ "$base" = environment ]; then
            plan 0600 "$etc/$base" < <(with_service_paths "$folder/$base")
            continue
        fi

        mode=0600
        ! is_certificate "$folder/$base" || mode=0644
        plan "$mode" "$etc/$base" <"$folder/$base"
        plan 0644 "$unit.d/$base.conf" <<<$'[Service]\n'"LoadCredential=$base:$etc/$base"
    done
}

# find_changes sets obsolete to the earlier copies that are no longer planned, and changed to the files that the script would replace or
# delete although they may hold somebody's work. The copies of a configuration in another folder count as that too.
find_changes() {
    local -A recorded=()
    local sum target
    if [ -e "$installed" ] && [ "$(head -n 1 "$installed")" = "$(realpath "$config")" ]; then
        while read -r sum target; do
            recorded[$target]=$sum
        done < <(tail -n +2 "$installed")
    fi

    obsolete=()
    for target in "${!recorded[@]}"; do
        [ -e "$work/new$target" ] || obsolete+=("$target")
    done

    changed=()
    for target in "${planned[@]}" "${obsolete[@]}"; do
        if [ -e "$target" ] && ! cmp -s "$target" "$work/new$target" && [ "$(checksum <"$target")" != "${recorded[$target]-}" ]; then
            changed+=("$target")
        fi
    done
}

# refuse_changes names the changed files, and fails. It shows the difference only for agent.yaml, because the other files hold secrets.
refuse_changes() {
    {
        echo "These files differ from $config and $folder, and somebody may have changed them:"
        printf '    %s\n' "${changed[@]}"
        if [ "${changed[0]}" = "$etc/agent.yaml" ]; then
            echo "The service would lose the lines with -, and get those with +:"
            sed -e "s#$credentials/#./$stem.d/#g" -e "s#$etc/#./$stem.d/#g" -e "s#$state#./$stem.d/state#g" "$etc/agent.yaml" |
                diff --unified=2 --label "$etc/agent.yaml" --label "$config" - "$config" || true
        fi
    } >&2
    fail "nothing was changed. Copy what you want to keep into $config and $folder, including each file that those lines name." \
        "Then run this command, which keeps the files above under other names: $(printf '%q --force %q' "$0" "$config")"
}

# replace TARGET gives TARGET its planned content, or deletes it if it has none. It first saves what restore needs.
replace() {
    mkdir -p "$work/old${1%/*}" "${1%/*}"
    [ ! -e "$1" ] || cp -a "$1" "$work/old$1"
    replaced+=("$1")
    put "$work/new$1" "$1"
}

# put SOURCE TARGET copies a file so that TARGET is never half written. If there is no SOURCE, it deletes TARGET.
put() {
    if [ -e "$1" ] || [ -L "$1" ]; then
        cp -dT --preserve=mode,ownership "$1" "${2%/*}/.installing"
        mv -fT "${2%/*}/.installing" "$2"
    else
        rm -f "$2"
    fi
}

# set_changes_aside copies each changed file to a free name, before it is replaced, so that not even a power failure loses it.
set_changes_aside() {
    local target copy
    for target in "${changed[@]}"; do
        copy=$target.old
        while [ -e "$copy" ]; do
            copy+=.old
        done
        mkdir -p "$work/new${copy%/*}"
        cp -p "$target" "$work/new$copy"
        replace "$copy"
        set_aside+=("$copy")
    done
}

# install_files installs the planned files, and whatever a first run needs besides them.
install_files() {
    # Other agents and proxies may run the installed binary, and the unit belongs to it, so only an upgrade replaces the two.
    [ -e "$agent" ] || plan 0755 "$agent" <"$packaged"
    [ -e "$unit" ] || plan 0644 "$unit" <"$here/oracle-financials-agent.service"

    local target
    for target in "${planned[@]}" "${obsolete[@]}"; do
        replace "$target"
    done

    # The record of sent messages keeps the service from announcing open problems again.
    if [[ ! -e $state && ! -e /var/lib/private/$name ]]; then
        new_state=true
        [ ! -d "$folder/state" ] || cp -R "$folder/state" "$state"
    fi
}

# restore undoes every replacement. It runs after any failure, and after Ctrl-C.
restore() {
    local target complete=true
    $was_running || systemctl stop "$name.service"
    for target in "${replaced[@]}"; do
        put "$work/old$target" "$target" || complete=false
    done
    ! $new_state || rm -rf "$state" "/var/lib/private/$name"
    rmdir --ignore-fail-on-non-empty "$etc" "$unit.d"
    systemctl daemon-reload
    $was_running || systemctl reset-failed "$name.service" 2>/dev/null

    if ! $complete; then
        echo "The previous configuration could not be restored. Correct the cause above, and run this script again."
    elif ! $was_running; then
        echo "The script has undone its changes. The service $name does not run, so it watches nothing."
    elif ! $restarted; then
        echo "The previous configuration is restored. The service $name was not restarted, and still runs with it."
    elif ! systemctl restart "$name.service"; then
        echo "The previous configuration is restored, but the service $name does not start: see journalctl --unit $name"
    elif reads_vault "$etc/agent.yaml" as_service; then
        echo "The previous configuration is restored, and the service $name runs with it again."
    else
        echo "The previous configuration is restored, but with it the service $name cannot read Vault, so it watches nothing." \
            "Correct the causes above, and run this script again."
    fi
}

clean_up() {
    trap '' HUP INT TERM PIPE
    set +e
    [ ${#replaced[@]} = 0 ] || restore >&2
    rm -rf "$work"
}

start_service() {
    local began
    began=$(date +%s)
    restarted=true
    if ! systemctl restart "$name.service" 2>/dev/null; then
        journalctl --sync
        journalctl --unit "$name" --since "@$began" --lines 10 --output cat --no-pager >&2
        fail "the service does not start with this configuration: correct what its log above says, and run this script again"
    fi
}

# with_variables begins a command line that has only the variables on its standard input, because every user can see a command's arguments.
# shellcheck disable=SC2016
with_variables=(env -i /bin/bash -c 'while IFS= read -rd "" variable; do export "$variable"; done; exec "$@" </dev/null' -)

# with_root_paths copies standard input, with the paths of the secrets in /etc in place of those that exist only once the service has started.
with_root_paths() {
    local base rules=(-e '')
    for base in "${files[@]}"; do
        rules+=(-e "s#$credentials/$base#$etc/$base#g")
    done
    LC_ALL=C sed --null-data "${rules[@]}"
}

# as_root COMMAND runs a command with the variables that the service would get. Only systemd can say which those are, because it reads them by
# its own rules. The cache keeps repeated runs from locking the AppRole with a refused secret ID.
as_root() {
    local file properties=(--property "Environment=$(systemctl show --value --property Environment "$name.service")")
    while read -r file _; do
        [ -z "$file" ] || properties+=(--property "EnvironmentFile=-$file")
    done < <(systemctl show --value --property EnvironmentFiles "$name.service")

    systemd-run --quiet --collect --service-type oneshot "${properties[@]}" --setenv XDG_CACHE_HOME=/run/oracle-financials-install \
        --property "StandardOutput=file:$work/variables" env --null &&
        with_root_paths <"$work/variables" | "${with_variables[@]}" "$@"
}

# as_service COMMAND runs a command as the service's process would: with its user and groups, its variables, and its view of the files and
# the network.
as_service() {
    local pid uid gid groups
    pid=$(systemctl show --value --property MainPID "$name.service")
    [ "$pid" != 0 ] || fail "the service has stopped: see journalctl --unit $name"
    uid=$(awk '$1 == "Uid:" { print $2 }' "/proc/$pid/status")
    gid=$(awk '$1 == "Gid:" { print $2 }' "/proc/$pid/status")
    groups=$(awk -v all="$gid" '$1 == "Groups:" { for (i = 2; i <= NF; i++) all = all "," $i; print all }' "/proc/$pid/status")

    nsenter --target "$pid" --mount --net setpriv --reuid "$uid" --regid "$gid" --groups "$groups" --no-new-privs \
        "${with_variables[@]}" "$@" <"/proc/$pid/environ"
}

variables_advice="The service has none of your shell's variables, and cannot read your files. If the cause is a private CA or a network proxy, \
copy the CA into $folder, and write a line such as SSL_CERT_FILE=./$stem.d/ca.pem or HTTPS_PROXY=URL into $folder/environment."

test_files() {
    as_service "$agent" validate --config "$etc/agent.yaml" >/dev/null ||
        fail "the service cannot use this configuration. Put each file that $config names into $folder, and name it as ./$stem.d/NAME."
}

# reads_vault CONFIG AS sends the daemon's two requests to each mount. The exit code also counts the states of the users, so the report decides.
reads_vault() {
    ("$2" "$agent" plan --output json --timeout 1m --config "$1" >"$work/plan") || true
    grep -q '^  "mounts":' "$work/plan" && ! grep -q '^  "faults":' "$work/plan"
}

# rehearse finds a wrong mount or login while the old daemon still runs. A restart would cost the daemon its Vault token, which may have
# outlived its secret ID, and a daemon without a mount would close that mount's alerts.
rehearse() {
    with_root_paths <"$etc/agent.yaml" >"$work/agent.yaml"
    reads_vault "$work/agent.yaml" as_root || fail "the service would not be able to read Vault, for the reason above." "$variables_advice"
}

test_vault() {
    reads_vault "$etc/agent.yaml" as_service || fail "the service cannot read Vault, for the reason above." "$variables_advice"

    # After a refused login, the daemon waits for up to an hour. The login has just worked, so end that wait.
    local refusals=("$state"/refused-login-*.json)
    if [ ${#refusals[@]} -gt 0 ]; then
        rm "${refusals[@]}"
        start_service
    fi
}

# surroundings prints what every receiver depends on: the service's variables and its CAs.
surroundings() {
    local base
    [ ! -e "$etc/environment" ] || cat "$etc/environment"
    for base in "${files[@]}"; do
        ! is_certificate "$folder/$base" || cat "$folder/$base"
    done
    # shellcheck disable=SC2016
    as_service /bin/sh -c 'cat "$SSL_CERT_FILE" 2>/dev/null || true'
}

# test_receivers sends a test message to each receiver that has not passed as it is now. The others get none, because it may page somebody.
test_receivers() {
    local common receiver digest untested=()
    common=$(surroundings | checksum)
    while read -r receiver digest; do
        echo "$receiver $digest $common" >>"$work/tested"
        if grep -qsxF -- "$receiver $digest $common" "$tested"; then
            echo "$receiver: unchanged, and not tested again"
        else
            untested+=("$receiver")
        fi
    done <<<"$digests"

    [ ${#untested[@]} = 0 ] || as_service "$agent" notify test --config "$etc/agent.yaml" -- "${untested[@]}" ||
        fail "the service cannot deliver to every receiver, for the reason above." "$variables_advice"
}

# keep records the configuration that has passed, and makes the service start with the machine.
keep() {
    local target
    realpath "$config" >"$work/installed"
    for target in "${copies[@]}"; do
        echo "$(checksum <"$work/new$target") $target" >>"$work/installed"
    done
    plan 0600 "$installed" <"$work/installed"
    plan 0600 "$tested" <"$work/tested"
    replace "$installed"
    replace "$tested"

    systemctl enable --quiet "$name.service"
    replaced=()
}

check_source

# Only one run at a time may change the services.
exec {lock}</etc/systemd/system
flock --nonblock "$lock" || fail "this script is already running: wait until it has ended"

replaced=()
set_aside=()
new_state=false
restarted=false
work=$(mktemp -d /run/oracle-financials-install.XXXXXX)
trap clean_up EXIT
trap 'exit 1' HUP INT TERM PIPE

plan_copies
copies=("${planned[@]}")
find_changes
[ ${#changed[@]} = 0 ] || $force || refuse_changes

case $(systemctl show --value --property ActiveState "$name.service") in
inactive | failed) was_running=false ;;
*) was_running=true ;;
esac

set_changes_aside
install_files
systemctl daemon-reload
rehearse
start_service
test_files
test_vault
test_receivers
keep

[ ${#set_aside[@]} = 0 ] || echo "The files that had been changed are kept as ${set_aside[*]}."
cmp -s "$packaged" "$agent" || echo "The service runs $agent, which is not the agent of this package. deploy/README.md says how to upgrade."
echo "The service $name runs, and reads Vault. To change it, edit $config or $folder, and run this script again."
