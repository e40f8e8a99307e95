# Runs .ci/run on a machine with a Docker engine, so that the tests that need containers run too.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # The last version is the default one.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            25
            17
      # Some tests need root. Tidemark does not start from files of another user, so root gets a copy.
      - name: Test
        run: |
          docker version
          sudo cp -R "$GITHUB_WORKSPACE" /srv/tidemark
          sudo -H env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "JAVA_HOME_25=$JAVA_HOME_25_X64" /srv/tidemark/.ci/run
      - name: Collect the reports
        if: failure()
        run: |
          cd /srv/tidemark
          sudo find . -path '*/target/*-reports/*' -type f -print0 | sudo tar --create --gzip --null --files-from - --file "$RUNNER_TEMP/reports.tar.gz"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports
          path: ${{ runner.temp }}/reports.tar.gz
