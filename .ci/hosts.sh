# shellcheck shell=bash
# The areas "hosts" and "kubernetes" of .ci/full: the real packages on hosts that boot with systemd, in containers, and in pods. It uses common.sh.
# shellcheck disable=SC2154 # common.sh sets "cache"

test_host=$PWD/deploy/packages/src/test/sh/test-host
# The update begins with the package of the last release, which is built from this commit.
last_release=65ff78c70
older_deb=$cache/tidemark-$last_release.deb

install_host_programs() {
    [ "$(id -u)" = 0 ] || { echo 'ci: the area hosts needs root' && return 1; }
    if ! { command -v debootstrap && command -v rpmbuild; } >/dev/null; then
        within 3 apt-get update -qq &&
            DEBIAN_FRONTEND=noninteractive within 10 apt-get install -qq -y --no-install-recommends debootstrap debian-archive-keyring rpm
    fi
}

make_older_deb() (
    [ ! -f "$older_deb" ] || exit 0
    tree=$(mktemp -d) || exit
    trap 'rm -rf "$tree"' EXIT
    chmod 755 "$tree" && git clone -q --shared --no-checkout . "$tree" && cd "$tree" || exit
    git checkout -q "$last_release" || { echo 'ci: the update needs the history of the last release: git fetch --unshallow' && exit 1; }
    mvn -B -ntp -q -Ppackages -pl deploy/packages -am -DskipTests -Djib.skip -Djib.disableUpdateChecks=true package &&
        mkdir -p "$cache" && cp deploy/packages/target/release/*.deb "$older_deb.new" && mv "$older_deb.new" "$older_deb"
)

# test_packages AREA OPTION...: makes the packages, and runs the tests of this area on them.
test_packages() {
    local tests='io/tidemark/packages/*Test'
    [ "$1" = hosts ] || tests="io/tidemark/packages/$1/*Test"
    mvn -B -ntp -Ppackages -pl deploy/packages -am -Dunit.skip -Dtidemark.older-deb="$older_deb" -Dit.test="$tests" \
        -Dfailsafe.failIfNoSpecifiedTests=false "${@:2}" verify && python3 .ci/reports.py areas "$1"
}

# Runs the contract of stores on MinIO in a container. Maven runs in the network of the engine's host, where it can fetch nothing.
test_minio_container() (
    host=$(mktemp -d /var/tmp/tidemark-host-XXXXXX) || exit
    trap '"$test_host" remove "$host"' EXIT
    maven=(mvn -B -ntp -Pbuilt -pl it -am -Dunit.skip verify)
    "${maven[@]}" -q -DskipITs && "$test_host" boot "$host" "$PWD/deploy/packages/target/release:/packages" &&
        "$test_host" run "$host" /scripts/engine &&
        DOCKER_HOST=unix://$host/shared/engine.sock TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true \
            TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1 \
            "$test_host" beside "$host" "${maven[@]}" --offline -Dit.test=MinioContractTest -Dtidemark.minio-in-container=true
)

test_hosts() {
    step 'the programs for hosts' install_host_programs &&
        step 'the package of the last release' make_older_deb &&
        step 'area hosts' test_packages hosts "$@" &&
        step 'MinIO in a container' test_minio_container
}

test_kubernetes() {
    step 'the programs for hosts' install_host_programs &&
        step 'area kubernetes' test_packages kubernetes "$@"
}
