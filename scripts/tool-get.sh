# shellcheck shell=bash
# The functions with which tool.sh gets a tool: from source, from conda-forge, from a Debian package, or with npm.
# tool.sh sources this file from the root of the source tree.
#
# Each tool is moved atomically into one cache, which may be deleted at any time. If several runs need the same tool at once,
# one gets it and the others wait.

export GOWORK=off

cache=${XDG_CACHE_HOME:-$HOME/.cache}/vault-plugin-secrets-oracle-financials

say() { printf '%s\n' "$*" >&2; }

die() {
    say "error: $*"
    exit 1
}

# join WORDS... prints the words as "a, b and c".
join() {
    local last=${!#} rest
    (($# > 1)) || {
        printf '%s\n' "$last"
        return
    }
    rest=$(printf '%s, ' "${@:1:$#-1}")
    printf '%s and %s\n' "${rest%, }" "$last"
}

duration() { printf '%dm%02ds' $(($1 / 60)) $(($1 % 60)); }

# --- Built from source: the module tools/DIR pins the tool. Its path in the cache depends on all inputs of the build.

# pinned_version DIR MODULE prints which version of the module tools/DIR pins, without the v.
pinned_version() {
    local dir=$1 module=$2 version
    version=$(sed -n "s|^[[:space:]]*${module} v\([^ ]*\).*|\1|p" "tools/$dir/go.mod")
    [[ -n $version ]] || die "tools/$dir/go.mod names no version of $module"
    printf '%s\n' "$version"
}

# cached_path DIR MODULE PACKAGE TAGS prints the path in the cache of the program that tools/DIR pins.
cached_path() {
    local dir=$1 version key
    version=$(pinned_version "$dir" "$2") || exit 1
    key=$({
        find "tools/$dir" -type f | LC_ALL=C sort | xargs cat
        go version
        printf '%s\n' "$4"
    } | cksum)
    printf '%s/%s-%s-%08x/%s\n' "$cache" "$dir" "$version" "${key%% *}" "${3##*/}"
}

# get_build TARGET TITLE DIR PACKAGE TAGS builds the package with tools/DIR's go.mod into TARGET.
get_build() {
    local target=$1 title=$2 dir=$3 package=$4 tags=$5 total began=$SECONDS
    begin "$target" "$title" || return 0
    [[ $dir != vault ]] || say "What is built is for tests and demos only: it knows no clouds."
    say "Getting $title $(pinned_version "$dir" "${package%/cmd/*}") from source, once: some minutes"
    go list -C "tools/$dir" -tags "$tags" -deps "$package" >"$scratch/packages" 2>"$log" &
    watch "$title: downloading its source" '^go: downloading' '' modules ||
        fail_with_log "could not download the source of $title: is the Go module proxy reachable?"
    total=$(wc -l <"$scratch/packages")

    # Without cgo, so that no C compiler is needed.
    CGO_ENABLED=0 go build -C "tools/$dir" -v -trimpath -buildvcs=false -tags "$tags" -ldflags '-s -w' \
        -o "$scratch/program" "$package" 2>"$log" &
    watch "$title: building it" '^[a-z]' " of about $((total))" packages || fail_with_log "could not build $title"
    mv "$scratch/program" "$target"
    say "Built $title in $(duration $((SECONDS - began)))"
}

# watch WHAT PATTERN OF UNIT waits for the last background command and returns its status. As progress it shows how many
# lines of the log match PATTERN. On a terminal it updates one line; elsewhere it prints a line every 30 seconds.
watch() {
    local what=$1 pattern=$2 of=$3 unit=$4 began=$SECONDS shown=$SECONDS line
    child=$!
    while kill -0 "$child" 2>/dev/null; do
        line="$what, $(grep -c "$pattern" "$log" || true)$of $unit, $(duration $((SECONDS - began)))"
        if [[ -t 2 ]]; then
            printf '\r%s\033[K' "$line" >&2
        elif ((SECONDS - shown >= 30)); then
            say "$line"
            shown=$SECONDS
        fi
        sleep 1
    done
    if [[ -t 2 ]]; then
        printf '\r\033[K' >&2
    fi
    local ended=$child
    child=''
    wait "$ended"
}

# --- From conda-forge, where micromamba is installed.

# get_conda_or TARGET TITLE PACKAGE=VERSION COMMAND... is like get_conda, but runs the command if the download is not possible.
get_conda_or() {
    if command -v micromamba >/dev/null && (get_conda "$1" "$2" "$3"); then
        return
    fi
    "${@:4}"
}

# get_conda TARGET TITLE PACKAGE=VERSION takes the program with TARGET's file name out of the package.
get_conda() {
    local target=$1 title=$2
    command -v micromamba >/dev/null || die "$title comes from conda-forge: install micromamba${variable:+, or set $variable}"
    begin "$target" "$title" || return 0
    say "Downloading $title from conda-forge, once"
    MAMBA_ROOT_PREFIX=$scratch micromamba create --yes --prefix "$scratch/env" --channel conda-forge "$3" --override-channels \
        </dev/null >"$log" 2>&1 || fail_with_log "could not get $title from conda-forge: is it reachable?"
    mv "$(find "$scratch/env" -type f -perm -100 -name "${target##*/}")" "$target"
}

# --- Extracted from a Debian package, without installing it.

# get_package FOLDER PACKAGE unpacks the package and the libraries that it depends on into FOLDER.
get_package() {
    local folder=$1 package=$2 file
    local -a wanted
    begin "$folder" "Debian's package $package" || return 0
    say "Downloading Debian's package $package, once"
    # With separate package lists, apt needs no root and does not depend on the state of the system's lists.
    mkdir -p "$scratch/state/lists/partial" "$scratch/cache/archives/partial" "$scratch/root"
    local -a own=(-o "Dir::State=$scratch/state" -o "Dir::Cache=$scratch/cache" -o "APT::Sandbox::User=$(id -un)")
    apt-get "${own[@]}" update >"$log" 2>&1 || fail_with_log "could not read Debian's list of packages: is a Debian mirror reachable?"
    # Skip the libraries that every system has, and JavaScript libraries.
    mapfile -t wanted < <(LC_ALL=C apt-cache "${own[@]}" depends --no-recommends --no-suggests --no-conflicts --no-breaks \
        --no-replaces --no-enhances "$package" | awk '/ Depends: lib/ && $2 !~ /^lib(c6|crypt1|gcc|perl|odbc|js-)/ { print $2 }')
    (cd "$scratch" && apt-get "${own[@]}" download "$package" "${wanted[@]}") >"$log" 2>&1 ||
        fail_with_log "could not download the package $package: is a Debian mirror reachable?"
    for file in "$scratch"/*.deb; do
        dpkg -x "$file" "$scratch/root"
    done
    mv "$scratch/root" "$folder"
}

# --- Downloaded with npm.

axe_version=4.14.2
# The package's digest in hexadecimal. npm view axe-core@VERSION dist.integrity prints it in Base64.
axe_sha512=3cec8388c51c06562f28bc5b753dfb91e4eb1e65cfca92f999d49b237b5e2f50f48550f85b2464cffa9267cc604bec671dfd745b671dd52b3a5733165fb71558

# get_axe TARGET extracts one file from the package axe-core. It neither installs the package nor runs its code.
get_axe() {
    local target=$1 package
    begin "$target" "axe-core $axe_version" || return 0
    say "Downloading axe-core $axe_version, once (4 MB)"
    package=$scratch/axe-core-$axe_version.tgz
    npm pack --silent --ignore-scripts --pack-destination "$scratch" "axe-core@$axe_version" >"$log" 2>&1 ||
        fail_with_log "could not download axe-core $axe_version: is the npm registry reachable (npm config get registry)?"
    [[ $(sha512 "$package") == "$axe_sha512" ]] ||
        die "what npm gave as axe-core $axe_version is not it: its SHA-512 is $(sha512 "$package"), and not $axe_sha512"
    tar -xzf "$package" -C "$scratch" package/axe.min.js
    mv "$scratch/package/axe.min.js" "$target"
}

# sha512 FILE prints its digest in hexadecimal; macOS has another program for it.
sha512() {
    if command -v sha512sum >/dev/null; then
        sha512sum "$1" | cut -d' ' -f1
    else
        shasum -a 512 "$1" | cut -d' ' -f1
    fi
}

# --- Shared by all of these: a lock, a scratch directory and a log.

# begin TARGET TITLE locks TARGET and creates $scratch and $log, which last until the shell exits. It fails if another run has
# created TARGET meanwhile.
begin() {
    mkdir -p "$(dirname "$1")"
    lock=$1.lock scratch='' locked='' child=''
    trap clean_up EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM
    take_lock "$2"
    [[ ! -e $1 ]] || return 1
    scratch=$(mktemp -d "$1.XXXXXX")
    log=$scratch/log
    : >"$log"
}

# take_lock waits until no other run is getting the same tool. It takes over a lock whose owner has exited. If two runs do
# that at once, both get the tool, which only costs time.
take_lock() {
    local owner said=
    until ln -s "$$" "$lock" 2>/dev/null; do
        owner=$(readlink "$lock" || true)
        if [[ -n $owner ]] && ! kill -0 "$owner" 2>/dev/null; then
            rm -f "$lock"
            continue
        fi
        if [[ -z $said ]]; then
            say "Another run (process $owner) gets $1: waiting for it"
            said=yes
        fi
        sleep 1
    done
    locked=yes
}

clean_up() {
    # Background commands of a script ignore an interrupt, so kill them here.
    [[ -z $child ]] || kill "$child" 2>/dev/null || true
    [[ -z $scratch ]] || rm -rf "$scratch"
    [[ -z $locked ]] || rm -f "$lock"
}

fail_with_log() {
    tail -n 30 "$log" >&2
    die "$1"
}
