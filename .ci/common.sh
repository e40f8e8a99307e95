# shellcheck shell=bash
# What the scripts in this directory share. They include it in the root of the source tree.

# Fetched programs are kept here, by version. The scenarios' class KeptDirectory chooses the same place.
cache=~/.cache/tidemark-tests
[ "$(id -u)" != 0 ] || cache=/var/cache/tidemark-tests

# within MINUTES COMMAND...: runs a program without input. If it takes longer, it is ended and named.
within() {
    local code=0
    timeout --foreground --kill-after=10 "$1m" "${@:2}" </dev/null || code=$?
    [ $code != 124 ] && [ $code != 137 ] || echo "ci: FAILED: killed, or not finished after $1 minutes: ${*:2}" >&2
    return $code
}

# Installs the programs that some tests need besides a JDK and Maven. Without them, those tests would be skipped.
install_programs() {
    if ! command -v micromamba >/dev/null 2>&1; then
        echo "ci: FAILED: micromamba is not on the PATH. Install it: it fetches MinIO, Vault, etcd, Helm and pg_upgrade for the scenarios"
        exit 1
    fi

    local tool missing=()
    for tool in strace zstd setpriv shellcheck dash; do command -v "$tool" >/dev/null 2>&1 || missing+=("${tool/setpriv/util-linux}"); done
    # This package has the program without its service.
    command -v tinyproxy >/dev/null 2>&1 || missing+=(tinyproxy-bin)
    command -v chromedriver >/dev/null 2>&1 || missing+=(chromium chromium-driver)
    [ -x /usr/sbin/sshd ] || missing+=(openssh-server)
    command -v fusermount3 >/dev/null 2>&1 || missing+=(fuse3)
    pkg-config --exists fuse3 2>/dev/null || missing+=(pkg-config libfuse3-dev)
    command -v mkfs.ext4 >/dev/null 2>&1 || missing+=(e2fsprogs)
    command -v objcopy >/dev/null 2>&1 || missing+=(binutils)
    command -v pg_createcluster >/dev/null 2>&1 || missing+=(postgresql)
    /usr/bin/python3 -c 'import cryptography' 2>/dev/null || missing+=(python3 python3-cryptography)
    /usr/bin/python3 -c 'import ensurepip, venv' 2>/dev/null || missing+=(python3-venv)
    if [ "$(id -u)" = 0 ] && [ ${#missing[@]} -gt 0 ] && command -v apt-get >/dev/null 2>&1; then
        echo "ci: installing ${missing[*]}"
        { within 3 apt-get update -q &&
            DEBIAN_FRONTEND=noninteractive within 10 apt-get install -q -y --no-install-recommends "${missing[@]}"; } >/tmp/tidemark-ci-apt.log 2>&1 ||
            { echo "ci: could not install ${missing[*]}"; tail -5 /tmp/tidemark-ci-apt.log; }
    fi
    # AlertRulesTest and PoolerTest unpack programs from Debian's packages, for which apt needs its lists.
    if [ "$(id -u)" = 0 ] && ! { command -v promtool && command -v pgbouncer; } >/dev/null 2>&1 && command -v apt-get >/dev/null 2>&1; then
        within 3 apt-get update -q >>/tmp/tidemark-ci-apt.log 2>&1 || echo "ci: could not update the lists of apt"
    fi
}

# step NAME COMMAND...: runs a command, and notes its time and its result for "finish".
summary='' failed=''
step() {
    local name=$1 started=$SECONDS result=passed
    shift
    echo "ci: $name"
    "$@" || result=FAILED failed=yes
    summary+=$(printf 'ci: %-36s %5d s  %s' "$name" $((SECONDS - started)) $result)$'\n'
    [ $result = passed ]
}

# Prints the steps, and ends the script.
finish() {
    printf '\n%sci: %-36s %5d s\n' "$summary" "in all, on $(nproc) processors" $SECONDS
    [ -n "$failed" ] || { echo 'ci: passed' && exit 0; }
    echo 'ci: FAILED'
    exit 1
}

# python_tools PACKAGE==VERSION...: sets "tools" to a virtual environment with these packages.
python_tools() {
    tools=$cache/$(printf %s "$* $(/usr/bin/python3 --version)" | tr -cs 'A-Za-z0-9.' -)
    mkdir -p "$cache"
    (
        flock 9
        [ -f "$tools/.complete" ] ||
            { /usr/bin/python3 -m venv --clear "$tools" && within 10 "$tools/bin/pip" install -q "$@" && touch "$tools/.complete"; }
    ) 9>"$tools.lock"
}

# Sets "scratch" to a directory that is removed at the end. Scenarios write many gigabytes that nobody keeps, so it is in memory if the
# machine has enough. The name is short, because the path of a Unix socket has at most 107 bytes.
make_scratch() {
    scratch=$(mktemp -d /tmp/XXX) || return
    chmod 1777 "$scratch"
    trap 'umount -l "$scratch" 2>/dev/null; rm -rf "$scratch"' EXIT
    [ "$(awk '/^MemAvailable/ {print $2}' /proc/meminfo)" -lt $((16 << 20)) ] ||
        mount -t tmpfs -o size=12g tidemark-ci "$scratch" 2>/dev/null || true
}

# Returns the text of the first element of this name in pom.xml.
of_pom() { sed -n "s,.*<$1>\(.*\)</$1>.*,\1,p" pom.xml | head -1; }

# Makes the tar archive of the built tree, and unpacks it in "scratch".
# It is unpacked where it was made. At another path, its class data do not fit the longer class path of WarmJava.
make_archive() {
    installation=$scratch/tidemark-$(of_pom version)
    # The script only reports what it could not learn, so that it never fails an installation.
    within 20 deploy/bin/tidemark-class-data 2>"$scratch/class-data.log" || { cat "$scratch/class-data.log" && return 1; }
    ! grep '^tidemark-class-data: no class' "$scratch/class-data.log" &&
        deploy/packages/archive "$scratch" "$(of_pom version)" "$(of_pom project.build.outputTimestamp)" &&
        rm -rf "$installation" && tar -xpzf "$scratch"/release/*.tar.gz -C "$scratch"
}

# test_archive FILE OPTION...: lets Maven run the tests of a list. The scenarios among them use that archive.
test_archive() {
    mvn -B -ntp -Pfull,built verify -Dtidemark.installation="$installation" -Dscenarios.argLine=-Djava.io.tmpdir="$scratch" \
        -Dscenarios="$1" -Dsurefire.includesFile="$1" "${@:2}"
}

remove_reports() { find . -path '*/target/*-reports' -prune -exec rm -r {} +; }

# test_tier FILE OPTION...: does the same, and fails unless each entry of the list has run.
test_tier() {
    remove_reports
    test_archive "$@" && python3 .ci/reports.py tier "$1"
}
