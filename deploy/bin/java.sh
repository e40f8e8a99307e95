# Finds Java and sets its options. bin/tidemark includes this file, which uses that script's functions and variables.

# Builds what the demo runs, and nothing else: no tests and no checks.
build_for_demo() {
    cd "$bin/../.." || return
    mvn -B -Pdemo -pl deploy -am package </dev/null 2>&1 && echo 'tidemark: built'
}
# Turns Maven's output into a line for each module and for every 50 downloads, and passes on its errors. Fails unless the build has succeeded.
show_progress() {
    downloads=0 line=''
    while IFS= read -r line; do
        case $line in
            *'tidemark: built') return 0 ;;
            '[INFO] Building '*' ['*/*']') module=${line#* Building } && echo "  [${line##* \[} ${module%% [0-9]*}" ;;
            '[INFO] Compiling '*) line=${line#* Compiling } && echo "        compiling ${line%% with *}" ;;
            *'Downloaded from '*) downloads=$((downloads + 1)) && [ $((downloads % 50)) != 0 ] || echo "        $downloads files downloaded" ;;
            *'[INFO]'* | '[WARNING]'* | *'Downloading from '*) ;;
            *[a-z][a-z]*) printf '%s\n' "$line" ;;
        esac
    done
    return 1
}
# The demo brings a PostgreSQL for one kind of system. On another one it ends here, before a build that takes minutes.
case "$verb: $* " in
    demo:*' --help '* | demo:*' -h '*) ;;
    demo:*)
        system=$(uname -sm)
        case $(ldd --version 2>&1) in *musl*) system="$system with musl" ;; esac
        [ "$system" = 'Linux x86_64' ] || give_up 3 "the demo's PostgreSQL needs Linux x86_64 with the GNU C library, and this system is $system"
        ;;
esac
# Only the demo builds the source tree, and it says so.
if [ "$verb" = demo ] && [ -f "$bin/../../pom.xml" ] && [ ! -d "$lib/../demo" ]; then
    command -v mvn >/dev/null || give_up 2 "this source tree is not built, and there is no mvn in PATH to build it with"
    echo "tidemark: this source tree is not built yet, so Maven builds it first" >&2
    build_for_demo | show_progress >&2 || give_up 70 "the build failed: see above"
    echo "tidemark: built" >&2
    echo "tidemark: this build has no class data, so each command starts slowly. To make them: $bin/tidemark-class-data" >&2
fi

# Chooses the newest Java. The version is read from its "release" file, so that no Java must be started.
java='' release='' newest=16
consider() {
    [ -f "$1/release" ] && [ -x "$1/bin/java" ] || return 0
    said=''
    while IFS='=' read -r key text; do
        [ "$key" != JAVA_VERSION ] || said=$text
    done <"$1/release"
    said=${said#\"} said=${said%\"}
    version=${said%%[!0-9]*}
    [ "${version:-0}" -le "$newest" ] || java=$1/bin/java release=$said newest=$version
}
if [ -n "${TIDEMARK_JAVA:-}" ]; then
    consider "${TIDEMARK_JAVA%/bin/java}"
    java=$TIDEMARK_JAVA
    { [ -x "$java" ] && [ ! -d "$java" ]; } || give_up 2 "TIDEMARK_JAVA=$java is not an executable file"
elif [ -d "$bin/../runtime" ]; then
    # A package contains its own Java.
    refuse_what_others_can_change "$bin/../runtime" "$bin/../runtime/bin/java" "$bin/../runtime/lib/modules"
    consider "$bin/../runtime"
else
    consider "${JAVA_HOME:-}"
    [ -n "$java" ] || for home in /usr/lib/jvm/* /opt/java/* /opt/jdk* /usr/java/*; do consider "$home"; done
    [ -n "$java" ] || { home=$(readlink -f "$(command -v java)") && consider "${home%/bin/java}"; }
fi
[ -n "$java" ] || give_up 2 "no Java 17 or newer found: set TIDEMARK_JAVA to a java program, or JAVA_HOME"

# Lists the jars in a fixed order and with resolved paths, because the class-data archive is only valid for the same class path.
incomplete="no jars in $lib: the installation is not complete, or the source tree not built (mvn -DskipTests package, or the demo, does it)"
lib=$(cd -- "$lib" 2>/dev/null && pwd -P) && place=$(cd -- "$bin" && pwd -P) || give_up 2 "$incomplete"
class_path=''
for jar in "$lib"/*.jar; do class_path=$class_path:$jar; done
[ "$class_path" != ":$lib/*.jar" ] || give_up 2 "$incomplete"
# The native libraries are unpacked beside the jars. Otherwise Java would unpack them into the temporary directory, which can be read-only
# or forbid programs.
natives=$lib/$(uname -m)
[ -d "$natives" ] || natives=$lib
# The jars for Azure, Google Cloud, SFTP and shares are not on the class path. The program loads them if a repository needs them.
cloud=$lib/cloud
[ -d "$cloud" ] || cloud=$natives
refuse_what_others_can_change "$lib" "$lib"/* "$natives"/* "$cloud"/*
[ "$verb" != demo ] || for jar in "$lib"/../demo/*.jar; do class_path=$class_path:$jar; done
if [ "$verb" = cnpg ]; then
    refuse_what_others_can_change "$lib/plugin" "$lib"/plugin/*
    for jar in "$lib"/plugin/*.jar "$cloud"/*.jar; do class_path=$class_path:$jar; done
    # The sidecar is the daemon, and the plugin's other processes get the options of a restore.
    [ "$file" = sidecar ] && verb=daemon words=1 || verb=restore
fi

# Java uses the processor's instructions for digests and encryption only after its optimizing compiler has compiled the calling method. By
# default that takes thousands of calls, and a backup took nearly twice as long. With this scale it takes 10 calls. Java ignores names that
# it does not have.
options=-XX:CompileCommand=quiet
scale=0.002
case $verb in
    backup | scheduled-backup | restore | filling | rehearse | extract | patroni | verify | reencrypt | receive | daemon) mostly_native=yes ;;
    # These commands read little, and end before the optimizing compiler pays off.
    info | config | completion) options="$options -XX:TieredStopAtLevel=1" mostly_native='' ;;
    *) mostly_native='' ;;
esac
if [ -n "$mostly_native" ]; then
    # The rest of these commands runs mostly in native code. Compiling their Java code too took a fifth of the processor time. So the
    # thresholds are ten times the default, and the scale for the methods above is a tenth.
    options="$options -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000"
    options="$options -XX:Tier4BackEdgeThreshold=400000"
    scale=0.0002
fi
# An incremental backup runs much code only a few hundred times. The first compiler is faster if it copies fewer methods into their callers.
[ "$verb" != backup ] && [ "$verb" != scheduled-backup ] || options="$options -XX:C1MaxInlineSize=10 -XX:C1MaxInlineLevel=3"
for caller in sun.security.provider.SHA2::implCompress sun.security.provider.DigestBase::implCompressMultiBlock \
    com.sun.crypto.provider.GHASH::update com.sun.crypto.provider.CounterMode::crypt \
    com.sun.crypto.provider.GaloisCounterMode::implGCMCrypt com.sun.crypto.provider.AESCrypt::encryptBlock \
    com.sun.crypto.provider.CipherBlockChaining::decrypt com.sun.crypto.provider.CipherBlockChaining::encrypt; do
    options="$options -XX:CompileCommand=CompileThresholdScaling,$caller,$scale"
done
# With the classes for newer releases, zstd-jni generates 31 stubs at each start, which no class-data archive can hold.
options="$options -Djdk.util.jar.enableMultiRelease=false"
[ "$newest" -lt 24 ] || options="$options --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
# The daemon has 16 MiB of heap for each processor, 128 MiB at least. Java takes less than that limit where memory is short.
heap='-Xmx128m -XX:MaxDirectMemorySize=160m'
if [ "$verb" = daemon ] && processors=$(nproc 2>/dev/null) && [ "$processors" -gt 8 ]; then
    heap="-XX:ErgoHeapSizeLimit=$((processors * 16))m -XX:MaxRAMPercentage=25 -XX:MaxDirectMemorySize=$((processors * 20))m"
fi
case $verb in
    archive-push | archive-get) options="$options -Xmx96m" ;;
    # The daemon and the receiver run all the time, so they use little memory: they reuse their buffers, and give back unused heap.
    # Netty would make two pools of buffers for each processor, and each takes 4 MiB at least.
    daemon | receive) options="$options -Dio.netty.allocator.numHeapArenas=2 -Dio.netty.allocator.numDirectArenas=4 -Xms16m $heap -XX:MaxNewSize=24m -Dio.netty.allocator.type=pooled -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=20 -XX:-ShrinkHeapInSteps" ;;
    # Java sizes its heap by the host's memory, and would fill it with garbage. A heap that the user has sized is left alone.
    *)
        options="$options -XX:MaxRAMPercentage=25"
        case ${TIDEMARK_JAVA_OPTS:-} in
            *-Xm[nsx]* | *HeapSize* | *NewSize*) ;;
            *) options="$options -XX:MaxNewSize=40m -Dtidemark.launcher.watch-heap=true" ;;
        esac
        ;;
esac
# By default the C library keeps the memory that the compression library has released, separately for each thread.
[ "$verb" != daemon ] && [ "$verb" != receive ] || export MALLOC_ARENA_MAX=2
# Java moves the class data to a random address, and so copies most of it. Only the processes that stay and listen keep that protection.
[ "$verb" = daemon ] || [ "$verb" = receive ] || options="$options -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
# Processes that hold keys must not write their memory to a dump.
options="$options -XX:-HeapDumpOnOutOfMemoryError -XX:ErrorFile=/dev/null -XX:-CreateCoredumpOnCrash -XX:+CrashOnOutOfMemoryError"
# shellcheck disable=SC3045 # dash, bash and busybox support it; in other shells it fails silently
ulimit -c 0 2>/dev/null
# File names are UTF-8, and messages are not translated, whatever the server's own locale is.
export LC_ALL=C.UTF-8

archive=$lib/tidemark-$release.jsa
set -f
# shellcheck disable=SC2086 # the options must be split into words
set -- -Xshare:auto -Xlog:disable -XX:+UseSerialGC -XX:-UsePerfData -XX:+DisableAttachMechanism $options \
    -Djava.library.path="$natives" -Dtidemark.launcher="$place/${self##*/}" ${TIDEMARK_JAVA_OPTS:-} \
    -cp "${class_path#:}" io.tidemark.pipeline.Main "$@"
[ -z "$left_directory" ] || set -- -Duser.dir="$left_directory" "$@"
[ ! -f "$archive" ] || set -- -XX:SharedArchiveFile="$archive" "$@"
