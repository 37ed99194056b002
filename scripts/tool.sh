#!/usr/bin/env bash
# Finds the tools of the project's tests, demo and benchmarks, and gets those that are missing.
#
#   scripts/tool.sh NAME...              find or get each, and print its path
#   scripts/tool.sh --print NAME...      find each, or fail
#   scripts/tool.sh NAME... -- COMMAND   find or get each, and run the command with their paths in its environment
#
# The script looks for a tool in this order: the file that its variable names, the PATH, and the cache. It installs system
# packages, which needs root, before it downloads anything else. The function `describe` lists the tools.
#
# Standard output has only the paths, one on each line. All messages go to standard error.
set -euo pipefail

called_from=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/tool-get.sh
source scripts/tool-get.sh

# describe NAME sets these variables for a tool:
#   title     its name in messages
#   variable  the environment variable that can name its file
#   commands  its names on the PATH; empty if only the pinned version will do
#   cached    its file in the cache; empty for a system package
#   get       the function of tool-get.sh that gets it, with its arguments
#   packages  the Debian packages to install if the command in `needs` is missing
describe() {
    variable='' commands='' cached='' needs='' packages='' get=()
    case "$1" in
    vault)
        title=Vault variable=VAULT_BIN commands=vault
        built vault github.com/hashicorp/vault '' minimal
        or_released vault "$(<tools/vault/release)"
        ;;
    vault-[0-9]*) # a released version, such as vault-2.0.1
        title=Vault variable=VAULT_BIN
        conda vault "${1#vault-}" vault
        ;;
    tools/vault) # the build from source, and no other Vault
        title=Vault
        built vault github.com/hashicorp/vault '' minimal
        ;;
    golangci-lint)
        title=golangci-lint
        built lint github.com/golangci/golangci-lint/v2 /cmd/golangci-lint ''
        ;;
    tofu)
        title=OpenTofu variable=TOFU_BIN commands=tofu
        conda opentofu 1.11.5 tofu
        ;;
    terraform)
        title=Terraform variable=TERRAFORM_BIN commands=terraform
        conda terraform 1.15.5 terraform
        ;;
    ansible)
        title=Ansible variable=ANSIBLE_PLAYBOOK_BIN commands=ansible-playbook
        needs=ansible-playbook packages=ansible-core
        ;;
    jq) title=jq commands=jq needs=jq packages=jq ;;
    terraform-provider-vault)
        title='Vault provider' variable=TERRAFORM_PROVIDER_VAULT
        conda "$1" 5.9.0 "$1_v5.9.0"
        ;;
    mailpit)
        title=Mailpit variable=MAILPIT_BIN commands=mailpit
        conda mailpit 1.30.1 mailpit
        ;;
    alertmanager)
        title=Alertmanager variable=ALERTMANAGER_BIN commands='alertmanager prometheus-alertmanager'
        # Debian's build reads its templates from /usr/share, so unpacking it is not enough.
        needs=prometheus-alertmanager packages=prometheus-alertmanager
        ;;
    prometheus) title=Prometheus variable=PROMETHEUS_BIN commands=prometheus && unpacked prometheus usr/bin/prometheus ;;
    promtool) title=promtool variable=PROMTOOL_BIN commands=promtool && unpacked prometheus usr/bin/promtool ;;
    nginx) title=nginx variable=NGINX_BIN commands=nginx && unpacked nginx usr/sbin/nginx ;;
    axe)
        title=axe-core variable=AXE_PATH
        cached=$cache/axe-core-$axe_version/axe.min.js get=(get_axe "$cached") needs=npm packages=npm
        ;;
    chromium)
        # Chrome comes first, because AppArmor denies the Chromium of GitHub's runners its sandbox.
        title=Chromium variable=CHROMIUM_BIN commands='google-chrome google-chrome-stable chromium chromium-browser'
        # DejaVu, because a system without a font shows boxes, and the page's width depends on the font.
        needs=chromium packages='chromium fonts-dejavu-core'
        ;;
    cc)
        title='a C compiler' commands=$(go env CC)
        needs=$commands packages='gcc libc6-dev'
        ;;
    *) die "there is no tool $1: see scripts/tool.sh" ;;
    esac
}

# built DIR MODULE PACKAGE TAGS describes a program that is built from the source that tools/DIR/go.mod pins.
built() {
    cached=$(cached_path "$1" "$2" "$2$3" "$4") || exit 1
    get=(get_build "$cached" "$title" "$1" "$2$3" "$4")
}

# or_released PACKAGE VERSION follows built, and prefers the program from conda-forge to the build.
or_released() {
    local released=$cache/$1-$2-release/$1
    get=(get_conda_or "$released" "$title $2" "$1=$2" "${get[@]}")
    [[ ! -f $released ]] || cached=$released
}

# conda PACKAGE VERSION FILE describes a program from conda-forge.
conda() {
    cached=$cache/$1-$2-release/$3
    get=(get_conda "$cached" "$title $2" "$1=$2")
}

# unpacked PACKAGE FILE describes a program that is extracted from a Debian package without installing it.
unpacked() {
    cached=$cache/$1-package/$2
    get=(get_package "$cache/$1-package" "$1") needs=dpkg packages=''
}

main() {
    local print=no name path missing=()
    local -a names=() found=()
    if [[ ${1:-} == --print ]]; then
        print=yes
        shift
    fi
    while (($# > 0)) && [[ $1 != -- ]]; do
        names+=("$1")
        shift
    done
    ((${#names[@]} > 0)) || die "name a tool: see scripts/tool.sh"

    for name in "${names[@]}"; do
        find_tool "$name" >/dev/null || missing+=("$name")
    done
    if ((${#missing[@]} > 0)); then
        [[ $print == no || ${missing[*]} != vault ]] || die "there is no vault yet: run make vault"
        [[ $print == no ]] || die "there is no ${missing[0]} yet: run scripts/tool.sh ${missing[*]}"
        install_packages "${missing[@]}"
        for name in "${missing[@]}"; do
            describe "$name"
            [[ ${#get[@]} != 0 ]] || continue
            [[ -z $commands ]] || say "There is no $commands on the PATH, which would be used, and $variable names none."
            # Use a subshell, whose exit trap cleans up.
            ("${get[@]}")
        done
    fi
    for name in "${names[@]}"; do
        path=$(find_tool "$name") || die "$title was got, but is not where it belongs (${cached:-the PATH}): set $variable"
        describe "$name"
        found+=("$path")
        [[ -z $variable ]] || export "$variable=$path"
    done
    if [[ ${1:-} == -- ]]; then
        shift
        cd "$called_from"
        exec "$@"
    fi
    printf '%s\n' "${found[@]}"
}

# find_tool NAME prints the tool's path, or fails.
find_tool() {
    local command named
    describe "$1"
    if [[ -n $variable && -n ${!variable:-} ]]; then
        named=${!variable}
        [[ $named == /* ]] || named=$called_from/$named
        [[ -f $named && -r $named && ($1 == axe || -x $named) ]] ||
            die "$variable=${!variable} is not $title: correct it, or unset it"
        printf '%s\n' "$named"
        return
    fi
    for command in $commands; do
        if command -v "$command"; then
            return
        fi
    done
    [[ -n $cached && -f $cached ]] && printf '%s\n' "$cached"
}

# install_packages NAME... installs the system packages that these tools need. Without root, it prints the command and fails.
install_packages() {
    local name
    local -a wanted=() titles=() more
    for name in "$@"; do
        describe "$name"
        if [[ -n $needs ]] && ! command -v "$needs" >/dev/null; then
            [[ -n $packages ]] || die "there is no $title: install it, or set $variable"
            read -ra more <<<"$packages"
            wanted+=("${more[@]}") titles+=("$title")
        fi
    done
    ((${#wanted[@]} > 0)) || return 0
    local install="apt-get update && apt-get install -y --no-install-recommends ${wanted[*]}"
    if [[ $EUID != 0 ]] || ! command -v apt-get >/dev/null; then
        die "this needs $(join "${titles[@]}"), which only root can install: $install (Debian and Ubuntu), then run this again"
    fi
    say "Installing ${wanted[*]}, once"
    DEBIAN_FRONTEND=noninteractive bash -c "$install" >&2 || die "could not install ${wanted[*]}: see above"
}

main "$@"
