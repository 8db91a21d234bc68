#!/usr/bin/env bash
# The Debian package under a real systemd, and the archive as Ambari calls it. Both run in a container without a network and without Node.
# shellcheck source=tools/interop/lib.sh
. "$(dirname "$0")/../lib.sh"
need_podman
release deb archive
release=$repo/dist/release
(cd "$release" && sha256sum --quiet --check SHA256SUMS)

"$interop/package/old-glibc.sh"
need lintian lintian
# Its other tags object to the Node and the npm packages that the package brings on purpose.
lintian --fail-on error,warning --check-part debian/changelog,fields/mail-address,fields/required "$release"/*.deb
echo "right: lintian accepts the changelog and the maintainer"

podman build --quiet --tag rookery-trial-systemd "$interop/package" >/dev/null
# Without SYS_ADMIN, systemd would pass over the unit's protections in silence.
machine=$(podman run --detach --network none --systemd always --cap-add SYS_ADMIN \
  --volume "$release:/release:ro" --volume "$interop/package:/trial:ro" rookery-trial-systemd)
trap 'podman rm --force "$machine" >/dev/null' EXIT
podman exec "$machine" /trial/inside.sh
