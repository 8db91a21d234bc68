#!/usr/bin/env bash
# The Debian package under a real systemd, and the archive as Ambari calls it. Both run on a new Debian without a network and without Node.
# shellcheck source=tools/interop/lib.sh
. "$(dirname "$0")/../lib.sh"
[[ $(uname) = Linux && $(id -u) = 0 ]] || not_run "root on Linux"
unshare --net --mount --pid --cgroup --fork true || not_run "permission to create namespaces"
release deb archive
release=$repo/dist/release
(cd "$release" && sha256sum --quiet --check SHA256SUMS)

"$interop/package/old-glibc.sh"
need lintian lintian
# Its other tags object to the Node and the npm packages that the package brings on purpose.
lintian --fail-on error,warning --check-part debian/changelog,fields/mail-address,fields/required "$release"/*.deb
echo "right: lintian accepts the changelog and the maintainer"

"$interop/package/machine.sh" "$release" "$interop/package/inside.sh"
