#!/usr/bin/env bash
# Prints the semantic version of the source tree in the current directory; docs/contributors/release.md lists its forms. Vault keeps one
# program for each version, so different sources need different versions. A commit gets the same version as from go install.
set -euo pipefail

version=v0.1.0-dev clean=no

# Without the test for .git, a copy inside another repository would get that repository's commit.
if [[ -e .git ]] && commit=$(git rev-parse --verify HEAD 2>/dev/null); then
    stamp=$(TZ=UTC git log -1 --no-show-signature --format=%cd --date=format-local:%Y%m%d%H%M%S)-${commit:0:12}
    number='(0|[1-9][0-9]*)'
    highest() {
        git -c versionsort.suffix=- tag --no-column --sort=v:refname "$1" HEAD |
            grep -Ex "v$number\.$number\.$number(-[0-9A-Za-z.-]+)?" | tail -n 1
    }
    if tag=$(highest --points-at); then
        version=$tag
    elif ! tag=$(highest --merged); then
        version=$version.$stamp
    elif [[ $tag == *-* ]]; then
        version=$tag.0.$stamp
    else
        version=${tag%.*}.$((${tag##*.} + 1))-0.$stamp
    fi
    [[ -n $(git status --porcelain --untracked-files=normal) ]] || clean=yes
fi

if [[ $clean == no ]]; then
    # Other files in the top directory are not built in, and may be a user's secrets.
    sum=$(find . \( -path ./bin -o -path './.*' \) -prune -o -type f \( -path './*/*' -o -name 'go.*' \) -exec cksum {} + |
        LC_ALL=C sort | cksum)
    version=$(printf '%s+dirty.%08x' "$version" "${sum%% *}")
fi
printf '%s\n' "$version"
