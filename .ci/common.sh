# shellcheck shell=bash
# What the scripts in this directory share. They include it in the root of the source tree.

# Fetched programs are kept here, by version. The scenarios' class KeptDirectory chooses the same place.
cache=~/.cache/tidemark-tests
[ "$(id -u)" != 0 ] || cache=/var/cache/tidemark-tests

# python_tools PACKAGE==VERSION...: sets "tools" to a virtual environment with these packages.
python_tools() {
    tools=$cache/$(printf %s "$* $(/usr/bin/python3 --version)" | tr -cs 'A-Za-z0-9.' -)
    mkdir -p "$cache"
    (
        flock 9
        [ -f "$tools/.complete" ] ||
            { /usr/bin/python3 -m venv --clear "$tools" && "$tools/bin/pip" install -q "$@" && touch "$tools/.complete"; }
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

# test_archive OPTION...: makes the tar archive of the built tree, unpacks it in "scratch", and lets Maven run the scenarios on it.
# It is unpacked where it was made. At another path, its class data do not fit the longer class path of WarmJava.
test_archive() {
    local version
    version=$(of_pom version)
    deploy/bin/tidemark-class-data &&
        deploy/packages/archive "$scratch" "$version" "$(of_pom project.build.outputTimestamp)" &&
        rm -rf "${scratch:?}/tidemark-$version" && tar -xpzf "$scratch"/release/*.tar.gz -C "$scratch" &&
        mvn -B -ntp -Pfull,built verify -Dtidemark.installation="$scratch/tidemark-$version" \
            -Dscenarios.argLine=-Djava.io.tmpdir="$scratch" "$@"
}
