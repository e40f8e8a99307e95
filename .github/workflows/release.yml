# Builds the packages of a tag, installs each on a clean system, and keeps them as an artifact of the run. It publishes nothing.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Maven runs on the last version. The packages get the newest one as their runtime.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            25
            17
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install the tools
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends rpm binutils debootstrap debian-archive-keyring postgresql
      # The tests need root. Tidemark does not start from files of another user, so root gets a copy.
      - name: Build and test the packages
        run: |
          sudo cp -R "$GITHUB_WORKSPACE" /srv/tidemark
          cd /srv/tidemark
          sudo -H env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "JAVA_HOME_25=$JAVA_HOME_25_X64" \
            mvn -B -ntp -Ppackages -pl deploy/packages -am -Dunit.skip verify
      - name: Compare the packages with the tag
        run: |
          version=${GITHUB_REF_NAME#v}
          cd /srv/tidemark/deploy/packages/target
          test "$("tidemark-$version/bin/tidemark" --version)" = "tidemark $version (commit $(git -C "$GITHUB_WORKSPACE" rev-parse --short=12 HEAD))"
          test -s "release/tidemark-$version-1.x86_64.rpm"
      - uses: actions/upload-artifact@v4
        with:
          name: tidemark-${{ github.ref_name }}
          path: /srv/tidemark/deploy/packages/target/release
          if-no-files-found: error
          compression-level: 0
