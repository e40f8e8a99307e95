# Runs .ci/run for each change. Every night it runs .ci/full on a machine with a Docker engine, so that the tests that need containers run too,
# and .ci/pg_tde on Percona's packages of PostgreSQL 17 and 18.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    env:
      LEVEL: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'full' || 'run' }}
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
      # It fetches MinIO, Vault, etcd, Helm and pg_upgrade. The script installs the rest with apt.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Some tests need root. Tidemark does not start from files of another user, so root gets a copy.
      - name: Test
        run: |
          docker version
          sudo cp -R "$GITHUB_WORKSPACE" /srv/tidemark
          sudo -H env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "JAVA_HOME_25=$JAVA_HOME_25_X64" "/srv/tidemark/.ci/$LEVEL"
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

  pg_tde:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        postgres: [17, 18]
    # Percona's image has its own packages of the server and of pg_tde. Some histories mount a file system.
    container:
      image: percona/percona-distribution-postgresql:${{ matrix.postgres }}
      options: --user root --privileged --init
    steps:
      - name: Install the tools
        run: microdnf install -y binutils findutils gcc gcc-c++ git gzip make openssh-server openssl openssl-devel perl procps-ng tar util-linux
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install Maven, Python and Cosmian KMS
        run: |
          micromamba create --yes --prefix /opt/tools --channel conda-forge maven python=3.11 rust
          PATH=/opt/tools/bin:$PATH cargo install --root /opt/tools --locked --features non-fips --version 5.26.0 cosmian_kms_server
      # Tidemark does not start from files of another user, so root gets a copy.
      - name: Test
        run: |
          cp -R "$GITHUB_WORKSPACE" /srv/tidemark
          PATH=$JAVA_HOME/bin:/opt/tools/bin:$PATH /srv/tidemark/.ci/pg_tde /usr/pgsql-${{ matrix.postgres }}
