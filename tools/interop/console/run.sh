#!/usr/bin/env bash
# The web console in a real Chromium, on the built server. See ../README.md. CHROMIUM names another browser than Debian's.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[ "$TARGET" = rookery ] || exit 0
need_target
export CHROMIUM=${CHROMIUM:-chromium}
need "$CHROMIUM" chromium
need nginx nginx-light
CHROMIUM=$(command -v "$CHROMIUM")

heading "console"
cd "$interop"
exec pnpm exec vitest run --config console/vitest.config.ts "$@"
