# The script "build" beside this file defines the macros that begin with tidemark_.

# The files stay as they are: the class-data archive is only valid for jars with the same size and modification time.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# Every rpm of Red Hat's family reads this compression, and accepts these digests also in FIPS mode.
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8

Name: tidemark
Version: %{tidemark_version}
Release: 1
Summary: Continuous backup for PostgreSQL
License: Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND LGPL-2.1-or-later AND LGPL-2.1-only AND MIT AND BSD-2-Clause AND BSD-3-Clause AND EPL-2.0 AND 0BSD AND CC0-1.0 AND MIT-0 AND PostgreSQL

# The libraries of the Java runtime are private, so other packages must not find them here.
AutoReqProv: no
Requires: glibc >= %{tidemark_glibc}
Requires: %{tidemark_libraries}
Requires: /bin/sh coreutils findutils grep
Requires(pre): coreutils shadow-utils
Requires(posttrans): coreutils findutils
Requires(preun): coreutils grep util-linux
# If root runs the demo, it needs setpriv.
Recommends: util-linux
# Only an instant recovery needs it.
Recommends: fuse3

%description
Tidemark archives the write-ahead log of PostgreSQL as it is written, takes
base backups, and brings a cluster back to any moment between. What it stores
is checked, compressed and encrypted. It works with clusters that pg_tde
encrypts.

The package brings its own Java runtime. It enables nothing by itself.

%install
mkdir -p '%{buildroot}'
cp -al '%{tidemark_files}/usr' '%{buildroot}/'

%pre
# The server's packages have many names, and a backup host has none of them. So the user is made here, with the number and the home that
# PostgreSQL has on Red Hat's family.
if ! getent group postgres >/dev/null; then
    groupadd --system --gid 26 postgres 2>/dev/null || groupadd --system postgres || exit 1
fi
if ! getent passwd postgres >/dev/null; then
    set -- --system --gid postgres --no-create-home --home-dir /var/lib/pgsql --shell /bin/bash postgres
    useradd --uid 26 "$@" 2>/dev/null || useradd "$@" || exit 1
    [ -e /var/lib/pgsql ] || install -d -m 0700 -o postgres -g postgres /var/lib/pgsql
fi

%posttrans
# This cannot run earlier: until the end of the transaction, package/ still has the jars of the old version too.
# The directory of the keys is not in the list of files, because an update would then reset the owner and the mode that the administrator chose.
[ -e /etc/tidemark ] || install -d -m 0700 -o postgres -g postgres /etc/tidemark
/usr/lib/tidemark/versions activate '%{version}-%{release}'

%preun
# Only a removal stops the daemons.
if [ "$1" = 0 ]; then
    /usr/lib/tidemark/versions may-remove || exit 1
    [ ! -d /run/systemd/system ] || systemctl disable --now tidemark.service >/dev/null 2>&1 || true
    /usr/lib/tidemark/versions stop-daemons
fi

%postun
# Keys and configuration in /etc/tidemark stay, because all backups are lost without the keys.
if [ "$1" = 0 ]; then
    rm -rf /usr/lib/tidemark /etc/systemd/system/multi-user.target.wants/tidemark-filling@*.service
    [ ! -d /run/systemd/system ] || systemctl daemon-reload >/dev/null || true
    if [ -d /etc/tidemark ] && ! rmdir /etc/tidemark 2>/dev/null; then
        echo "tidemark: /etc/tidemark stays, with the keys of the backups"
    fi
fi

%files
%defattr(-,root,root,-)
/usr/bin/tidemark
/usr/lib/systemd/system/tidemark.service
/usr/lib/systemd/system/tidemark-filling@.service
/usr/lib/tidemark
/usr/share/bash-completion/completions/tidemark
/usr/share/tidemark
%doc /usr/share/doc/tidemark
%doc /usr/share/man/man1/*
%license /usr/share/licenses/tidemark
