#!/usr/bin/env bash
# run.sh SYSTEM: runs the set-up of that system's guide on three servers, and kills their leader. See README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
system=${1:-}
if [ $# != 1 ] || [ ! -e "$interop/guides/test_$system.py" ]; then
  echo "usage: $0 SYSTEM, which is one of: $(cd "$interop/guides" && echo test_*.py | sed 's/test_\|\.py//g')" >&2
  exit 2
fi
need_target
need python3 python3
# The guides' commands use Rookery's shell with either TARGET.
TARGET=rookery need_target

venv=$cache/guides-venv
stamp=$venv/.$(cksum <"$interop/guides/requirements.txt" | tr -d ' ')
fetch_venv() {
  [ -e "$stamp" ] && return
  if ! python3 -c 'import ensurepip' 2>/dev/null; then
    [ "${CI:-}" = true ] || not_run "python3's venv module (Debian: python3-venv)"
    install_package python3-venv
  fi
  echo "fetching kazoo and Patroni from PyPI"
  python3 -m venv --clear "$venv"
  download "$venv/bin/pip" -q --disable-pip-version-check install -r "$interop/guides/requirements.txt"
  : >"$stamp"
}
in_turn guides-venv fetch_venv
PATH=$venv/bin:$PATH

# need_jars <directory with a pom.xml and Java sources> <Java release>: exports the CLASSPATH of both.
need_jars() {
  local jars=$cache/${1##*/}-jars classes=$cache/$system-classes
  need_java
  fetch_by_maven "$1/pom.xml" "$jars"
  javac -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -nowarn -proc:none --release "$2" -cp "$jars/*" -d "$classes" "$1"/*.java
  export CLASSPATH="$classes:$jars/*"
}

# Debian keeps PostgreSQL's server programs off the PATH.
need_postgresql() {
  local debian='/usr/lib/postgresql/*/bin/pg_controldata'
  command -v pg_controldata >/dev/null && return
  if ! compgen -G "$debian" >/dev/null; then
    [ "${CI:-}" = true ] || not_run "PostgreSQL (Debian: postgresql)"
    install_package postgresql
  fi
  PATH=$(dirname "$(compgen -G "$debian" | sort -V | tail -n 1)"):$PATH
}

[ "$system" != solr ] || need curl curl
case $system in
  kafka | solr) need_jars "$interop/takeover/$system" 25 ;;
  hadoop | hbase)
    # Maven needs the system's Java, since conda-forge's does not trust the system's certificates.
    need_jars "$interop/guides/hbase" 17
    # Hadoop 3.4.2, which HBase uses too, calls Subject.getSubject. That throws on Java 25.
    fetch_by_conda java-17 openjdk=17
    ;;
  patroni) need_postgresql ;;
esac

heading "the guide to $system"
FIRST_PORT=$(free_ports 50) PYTHONDONTWRITEBYTECODE=1 exec python -u "$interop/guides/test_$system.py" -v
