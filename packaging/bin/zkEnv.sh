# shellcheck shell=bash disable=SC1090,SC1091 # it sources the operator's files
# Finds the configuration where ZooKeeper's scripts find it, and runs the files beside it. zkServer.sh and zkCli.sh source this.
ZOOBINDIR=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

if [ "${1:-}" = --config ] && [ $# -ge 2 ]; then
  ZOOCFGDIR=$2
  shift 2
elif [ -e "$ZOOBINDIR/../image/conf.sh" ]; then
  . "$ZOOBINDIR/../image/conf.sh"
fi
: "${ZOOCFGDIR:=${ZOOBINDIR%/*}/conf}"

# shellcheck disable=SC2034 # the operator's files read these
ZOOBIN=$ZOOBINDIR ZOOKEEPER_PREFIX=$ZOOBINDIR/..

zoo_find_config() { [[ ${ZOOCFG:=zoo.cfg} == /* || $ZOOCFG == "$ZOOCFGDIR"/* ]] || ZOOCFG=$ZOOCFGDIR/$ZOOCFG; }

# Prints the users, other than root and the caller, who own a script or a link to it. The server has the same rules.
zoo_owners() {
  local zoo_at=$1 zoo_owner zoo_target zoo_config=${ZOOCFG:-zoo.cfg}
  [[ $zoo_config == /* ]] || zoo_config=$ZOOCFGDIR/$zoo_config
  while [ -f "$zoo_at" ]; do
    zoo_owner=$(stat -c %u "$zoo_at")
    if [ "$zoo_owner" != 0 ] && [ "$zoo_owner" != "$EUID" ]; then
      [[ $(stat -Lc %A "${zoo_at%/*}/") != *w? || $zoo_owner == "$(stat -Lc %u "$zoo_config" 2>/dev/null)" ]] || zoo_owner=stranger
      echo "$zoo_owner"
    fi
    zoo_target=$(readlink "$zoo_at") || break
    if [[ $zoo_target == /* ]]; then zoo_at=$zoo_target; else zoo_at=${zoo_at%/*}/$zoo_target; fi
  done
}

# zoo_run_as USER ARGUMENT...: runs this file as that user, and takes over only the umask and the variables that hold
# settings. That user may lack rights that the scripts need, so after any failure the server runs and checks them again.
zoo_run_as() {
  local entry name groups as_user file left_out='' is_partial='' status=1
  groups=$(id -G "$1" 2>/dev/null) || groups=65534
  as_user=(setpriv --reuid "$1" --regid "${groups%% *}" --groups "${groups// /,}")
  for file in "$ZOOBINDIR/zkEnv.sh" "$ZOOCFGDIR"/{zookeeper-env.sh,java.env}; do
    [ ! -f "$file" ] || "${as_user[@]}" test -r "$file" || is_partial=yes
  done
  # shellcheck disable=SC2016 # the other shell expands these
  while IFS= read -r -d '' entry; do
    [[ $entry =~ ^[[:alpha:]_][[:alnum:]_]*= ]] || continue
    name=${entry%%=*}
    case $name in
      ZOOCFG | ZOOCFGDIR | ZOOPIDFILE | ZOO_*) printf -v "$name" %s "${entry#*=}" ;;
      ZOOENVDIR | *JVMFLAGS | *JAVA_*OPTIONS | KAFKA_OPTS | EXTRA_ARGS | ROOKERY_* | KRB5* | AWS_* | TZ) export "${entry?}" ;;
      zoo_umask) umask -- "${entry#*=}" && status=0 ;;
      _ | SHLVL | PWD | OLDPWD | JAVA* | JMX* | *CLASSPATH | ZK_*_HEAP) ;;
      *) [ "${!name-}" = "${entry#*=}" ] || left_out+=" $name" ;;
    esac
  done < <(ZOOCFG=${ZOOCFG:-} ZOO_LOG_DIR=${ZOO_LOG_DIR:-} "${as_user[@]}" bash --norc -c \
    'trap "unset ZOOENVDIR" ERR; . "$0" >&2; export ZOOCFG ZOOCFGDIR ZOOPIDFILE "${!ZOO_@}" zoo_umask="$(umask)"; env -0' \
    "$ZOOBINDIR/zkEnv.sh" --config "$ZOOCFGDIR" "${@:2}" </dev/null)
  [ -z "$left_out" ] || echo "Root does not take these variables from another user's script:$left_out" >&2
  [ -z "$is_partial" ] || { unset ZOOENVDIR && status=1; }
  return $status
}

# Root's DEBUG trap. From the first command of another user's file on, it skips the rest of the scripts, which takes
# extdebug. That file may have replaced any command by a function, but in POSIX mode not the builtins here.
declare -F zoo_guard >/dev/null || zoo_guard() {
  if [[ ${BASH_SOURCE[1]} != "${BASH_SOURCE[0]}" && ($zoo_included || -f ${BASH_SOURCE[1]} && ! -O ${BASH_SOURCE[1]}) ]]; then
    POSIXLY_CORRECT=1
    [[ $zoo_included ]] || zoo_included=${BASH_SOURCE[1]}
    [[ $zoo_included == /* ]] || zoo_included=$PWD/$zoo_included
    set +eu
    trap : ERR
    unset -f builtin
    builtin shopt -s extdebug
    [[ $BASH_SUBSHELL = "$zoo_subshell" ]] || { builtin echo "Root does not run $zoo_included in a subshell: it belongs to another user." >&2; exit 1; }
    return 2
  fi
}

# Prints the name, line and file of each function. Call it in a subshell.
declare -F zoo_functions >/dev/null || zoo_functions() {
  builtin trap - DEBUG
  builtin shopt -s extdebug
  builtin compgen -A function | while builtin read -r zoo_name; do builtin declare -F -- "$zoo_name"; done
}

# Ends the guard, and removes the functions that another user's file has defined meanwhile. It is called in POSIX mode.
declare -F zoo_end_guard >/dev/null || zoo_end_guard() {
  unset -f builtin
  # POSIX mode would refuse names such as add-flag.
  unset POSIXLY_CORRECT
  while IFS= builtin read -r zoo_entry; do
    zoo_file=${zoo_entry#* * }
    [[ ! -f $zoo_file || -O $zoo_file || $'\n'$zoo_known$'\n' == *$'\n'"$zoo_entry"$'\n'* ]] || builtin unset -f "${zoo_entry%% *}"
  done < <(zoo_functions)
  trap - DEBUG
  # POSIX mode and extdebug have changed these options.
  shopt -u extdebug inherit_errexit
  for zoo_name in inherit_errexit expand_aliases; do [[ $zoo_options != *$zoo_name* ]] || shopt -s $zoo_name; done
  [[ $zoo_options != *errtrace* ]] || set -E
}

# This tells the server not to run these scripts again.
export ZOOENVDIR=$ZOOCFGDIR
zoo_files=("$ZOOCFGDIR"/{zookeeper-env.sh,java.env}) zoo_included=''
zoo_users=$(for zoo_file in "${zoo_files[@]}"; do zoo_owners "$zoo_file"; done | sort -u | sed /stranger/d)
if [ "$EUID" = 0 ]; then
  [ -z "$zoo_users" ] || zoo_files=()
  zoo_subshell=$BASH_SUBSHELL zoo_options=$SHELLOPTS:$BASHOPTS
  export JVMFLAGS SERVER_JVMFLAGS CLIENT_JVMFLAGS
  printf -v zoo_before 'cd %q; unset %s; %s; ZOOCFG=%q ZOOCFGDIR=%q' "$PWD" '{,SERVER_,CLIENT_}JVMFLAGS' "$(export -p)" "${ZOOCFG:-}" "$ZOOCFGDIR"
  readonly -f zoo_guard zoo_functions zoo_end_guard
  zoo_known=$(zoo_functions)
  set -T
  # The argument keeps the value of $_.
  trap 'zoo_guard "$_"' DEBUG
fi
for zoo_file in ${zoo_files+"${zoo_files[@]}"}; do
  [[ -z $zoo_included ]] || break
  [[ $zoo_file != */java.env ]] || zoo_find_config
  [ -f "$zoo_file" ] || continue
  if [[ $(zoo_owners "$zoo_file") == *stranger* ]]; then
    echo "$zoo_file is not run: it belongs to another user, in a directory that everybody can write to." >&2
    unset ZOOENVDIR
    continue
  fi
  # Bash would take a line with a BOM for an unknown command, and print it with its passwords.
  if LC_ALL=C grep -qsE $'^\xEF\xBB\xBF|\r$' "$zoo_file"; then
    . <(LC_ALL=C sed $'s/^\xEF\xBB\xBF//; s/\r$//; s/BASH_SOURCE/zoo_file/g' "$zoo_file")
  else
    . "$zoo_file"
  fi
  # Bash continues after a file that it cannot read or parse. The server then tries it too, and refuses to start.
  # shellcheck disable=SC2181 # the status of either branch
  [ $? = 0 ] || { [ -r "$zoo_file" ] && tr -d '\r' <"$zoo_file" | bash -n -O extglob 2>/dev/null; } || unset ZOOENVDIR
done
if [[ $EUID = 0 ]]; then
  [[ $zoo_included ]] || zoo_options=$SHELLOPTS:$BASHOPTS
  POSIXLY_CORRECT=1
  zoo_end_guard
  if [ -n "$zoo_included" ]; then
    eval "$zoo_before"
    zoo_users=$(zoo_owners "$zoo_included" | sort -u)
  fi
  if [ -n "$zoo_users$zoo_included" ]; then
    unset ZOOENVDIR
    [[ $zoo_users =~ ^[0-9]+$ ]] && zoo_run_as "$zoo_users" "$@" ||
      echo "The scripts in $ZOOCFGDIR need another user's file, and could not be run as that user." >&2
  fi
  # The guard turns these off when it halts.
  for zoo_name in errexit nounset; do [[ :$zoo_options != *:$zoo_name:* ]] || set -o $zoo_name; done
fi
export JVMFLAGS SERVER_JVMFLAGS CLIENT_JVMFLAGS

zoo_find_config
: "${ZOO_LOG_DIR:=${ZOOBINDIR%/*}/logs}"
