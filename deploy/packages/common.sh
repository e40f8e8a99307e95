# What the scripts "archive" and "stage" share. Both set "here", and have the arguments DIRECTORY VERSION TIME.
name=tidemark-$2
stage=$1/$name time=$3

# Uses the newest JDK whose jlink can make a runtime.
jlink='' newest=0
for home in "${JAVA_HOME:-}" "${JAVA_HOME_25:-}" /usr/lib/jvm/* /opt/java/* /opt/jdk* /usr/java/*; do
    [ -x "$home/bin/jlink" ] || continue
    version=$("$home/bin/jlink" --version 2>/dev/null) || continue
    version=${version%%[!0-9]*}
    [ "${version:-0}" -gt "$newest" ] || continue
    [ -d "$home/jmods" ] || "$home/bin/jlink" --help | grep -q 'run-time image enabled' || continue
    jlink=$home/bin/jlink newest=$version
done
[ "$newest" -ge 17 ] || {
    echo "${0##*/}: no JDK 17 or newer with jlink found, in JAVA_HOME or below /usr/lib/jvm" >&2
    exit 1
}

# pack FILE DIRECTORY NAME...: packs files of a directory. The same files always give the same archive.
pack() {
    archive=$1 directory=$2
    shift 2
    (cd "$directory" && find "$@" -newermt "$time" -exec touch -h -d "$time" {} +)
    tar --create --auto-compress --file "$archive" --directory "$directory" --sort=name --owner=root:0 --group=root:0 --format=gnu "$@"
}
