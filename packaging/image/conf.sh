# shellcheck shell=bash disable=SC1091 # it sources a file that the entrypoint writes
# Where the configuration is in a container. What the entrypoint cannot write into /conf goes into memory, which every runtime provides.
: "${ZOOCFGDIR:=${ZOO_CONF_DIR:-/conf}}"
zoo_memory=/dev/shm/rookery-$HOSTNAME
if [ ! -e "$ZOOCFGDIR/zoo.cfg" ] && [ -e "$zoo_memory/zoo.cfg" ]; then : "${ZOOCFG:=$zoo_memory/zoo.cfg}"; fi
if [ -r "$zoo_memory/flags.sh" ]; then . "$zoo_memory/flags.sh"; fi
