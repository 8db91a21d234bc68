#!/usr/bin/env bash
# The archive on a real glibc 2.28, as RHEL 8 has it: in a root directory that holds no other C library. Run `pnpm release archive` first.
# shellcheck source=tools/interop/lib.sh
. "$(dirname "$0")/../lib.sh"
[[ $(id -u) = 0 && $(uname -m) = x86_64 ]] || not_run "root on x86-64"
# The libraries of RHEL 8's glibc, and the C++ library of its GCC 8.
fetch_by_conda glibc-2.28 sysroot_linux-64=2.28 libstdcxx-ng=8.5 libgcc-ng=8.5
root=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill -9 "$server" 2>/dev/null; wait; rm -rf "$root"' EXIT
mkdir "$root"/{lib64,proc,dev,rookery}
cp -L "$cache"/glibc-2.28/x86_64-conda-linux-gnu/sysroot/lib64/{ld-linux-x86-64.so.2,lib{c,m}.so.6,libdl.so.2,libpthread.so.0,librt.so.1} \
  "$cache"/glibc-2.28/lib/{libstdc++.so.6,libgcc_s.so.1,libatomic.so.1} "$root/lib64"
tar -xzf "$repo"/dist/release/rookery-*-linux-x64.tar.gz -C "$root/rookery" --strip-components 1
# shellcheck disable=SC2016 # expanded by the inner shell
node_inside=(unshare --mount sh -c 'mount --rbind /proc "$0/proc" && mount --rbind /dev "$0/dev" && exec chroot "$0" /rookery/lib/node "$@"' "$root")
rookery=("${node_inside[@]}" /rookery/lib/node_modules/rookery/dist/main.js)

[ "$("${node_inside[@]}" -p 'process.report.getReport().header.glibcVersionRuntime')" = 2.28 ]
port=$(free_ports 2)
serve() {
  "${rookery[@]}" serve --data-dir /data --client-port "$port" --admin-server-port $((port + 1)) &
  server=$!
  until_serving "$port"
}
serve
"${rookery[@]}" shell -q -server "127.0.0.1:$port" create /kept yes
kill "$server"
wait "$server"
serve
[ "$("${rookery[@]}" shell -q -server "127.0.0.1:$port" get /kept)" = yes ]
"${rookery[@]}" backup /backups/ --data-dir /data
echo "right: on glibc 2.28 the archive serves, keeps its data across a restart, and makes a backup"
