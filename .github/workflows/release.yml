# Publishes what make release builds, with GitHub's build attestations. docs/contributors/release.md has the steps before the tag.
name: Release

on:
  push:
    tags:
      - "v[0-9]+.[0-9]+.[0-9]+"
      - "v[0-9]+.[0-9]+.[0-9]+-*"

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  # This job runs the code of dependencies, so it can neither publish nor sign.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true # the newest patch, instead of the one that the runner has
          cache: false
      - run: make vuln
      - run: make test
      - run: make release VERSION="$GITHUB_REF_NAME"
      - name: Remove the unpacked programs, which the archives contain
        run: rm -r bin/release/*/
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: bin/release
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      REGISTRY: ghcr.io
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: release
      # This comes first, so that nothing is published from a repository that cannot have attestations.
      - uses: actions/attest@v4
        with:
          subject-path: release/*
      - name: Push the images
        id: images
        run: |
          skopeo login --username "$GITHUB_ACTOR" --password-stdin "$REGISTRY" <<<"$GH_TOKEN"
          push() {
            local name="$REGISTRY/${GITHUB_REPOSITORY,,}/$2"
            skopeo copy --all --preserve-digests --digestfile digest \
              "oci-archive:release/$2_${GITHUB_REF_NAME#v}.oci.tar" "docker://$name:$GITHUB_REF_NAME"
            printf '%s\n' "$1=$name" "$1-digest=$(cat digest)" >>"$GITHUB_OUTPUT"
            echo "- Image of the $1: \`$name:$GITHUB_REF_NAME@$(cat digest)\`" >>notes.md
          }
          push plugin vault-plugin-secrets-oracle-financials
          push agent oracle-financials-agent
      - uses: actions/attest@v4
        with:
          subject-name: ${{ steps.images.outputs.plugin }}
          subject-digest: ${{ steps.images.outputs.plugin-digest }}
      - uses: actions/attest@v4
        with:
          subject-name: ${{ steps.images.outputs.agent }}
          subject-digest: ${{ steps.images.outputs.agent-digest }}
      - name: Create the release
        run: |
          pages="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
          echo "- [Changes]($pages/CHANGELOG.md), [installation]($pages/docs/install.md), [upgrade]($pages/docs/upgrade.md)" >>notes.md
          gh release create "$GITHUB_REF_NAME" release/* --repo "$GITHUB_REPOSITORY" --verify-tag --title "$GITHUB_REF_NAME" \
            --notes-file notes.md --prerelease="$PRERELEASE"
        env:
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
