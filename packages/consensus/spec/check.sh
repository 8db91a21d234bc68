#!/usr/bin/env bash
# Runs the configurations of the model through spin and compares each verdict with the expected one. README.md describes the model.
set -euo pipefail

spec=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cache=$spec/temp
memory_mb_max=3000
cpu_seconds_max=120

usage() {
  cat <<TEXT
Usage: pnpm model [--deep] [--list] [NAME...]

Model-checks election, replication, reconfiguration, disk replacement, bootstrap, the format change,
and connections that outlive their leader.
The configurations and their expected verdicts are in packages/consensus/spec/configurations.txt.

  (no argument)  run the default configurations
  --deep         also run those with larger bounds
  --list         list the selected configurations without running them
  NAME...        run these configurations and print their counterexamples
  --validator    build the program that validates traces, and print its path (for pnpm simulate --swarm model)
  -h, --help     print this text

Needs gcc and spin. On Debian and Ubuntu a missing spin is unpacked into packages/consensus/spec/temp,
and with CI=true a missing gcc is installed. A search may use $cpu_seconds_max s of CPU time and $memory_mb_max MB.

Exit status: 0 if every verdict is the expected one, 1 if one is not or a search is incomplete,
2 if the check could not run.
TEXT
}

main() {
  local deep=false list=false names=() argument
  for argument in "$@"; do
    case $argument in
      -h | --help) usage && return ;;
      --validator)
        validator
        return
        ;;
      --) ;;
      --deep) deep=true ;;
      --list) list=true ;;
      -*) die "unknown option $argument; see pnpm model --help" ;;
      *) names+=("$argument") ;;
    esac
  done

  local selected name
  if [ ${#names[@]} -gt 0 ]; then
    selected=$(for name in "${names[@]}"; do
      configurations | awk -v name="$name" '$1 == name { print; found = 1 } END { exit !found }' ||
        die "no configuration is named $name; see pnpm model --deep --list"
    done)
  else
    selected=$(configurations | awk -v deep=$deep 'deep == "true" || $1 !~ /^deep-/')
  fi
  [ -n "$selected" ] || die "configurations.txt has no configuration"
  if $list; then
    echo "$selected"
    return
  fi

  prepare
  local row passed=0 failed=0
  while read -r -a row; do
    use_model "${row[0]}"
    if check ${#names[@]} "${row[@]}"; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
  done <<<"$selected"
  printf '\n%s passed, %s failed. To replay a counterexample step by step: pnpm model NAME\n' "$passed" "$failed"
  [ "$failed" -eq 0 ]
}

die() {
  echo "model: $1" >&2
  exit 2
}

# Prints the rows of configurations.txt, with each @name replaced by the settings of that earlier row.
configurations() {
  awk '!/^ *(#|$)/ {
    row = ""
    for (i = 3; i <= NF; i++) row = row ($i in settings ? settings[$i] : " " $i)
    settings["@" $1] = row
    print $1, $2 row
  }' "$spec/configurations.txt"
}

# Prints the path of the verifier for trace.pml. It is built once for each version of the model.
validator() {
  local program
  program=$cache/validator-$(cat "$spec"/*.pml | cksum | cut -d ' ' -f 1)
  if [ ! -x "$program" ]; then
    prepare >&2
    build trace.pml -O0 >&2
    cp pan "$program.$$"
    mv "$program.$$" "$program"
  fi
  echo "$program"
}

# use_model <name of a configuration>: builds the verifier of its model, unless that is the current one.
use_model() {
  local before=${model:-}
  if [[ $1 == *sessions* ]]; then
    model=sessions.pml settings_file=sessions.pml properties=(writtenOnce rightReply reconnectOrder)
  else
    model=membership.pml settings_file=settings.pml properties=(oneLeader durability oneEnsemble availability stableVote)
  fi
  # The search is breadth-first, so each counterexample is a shortest one. It stores whole states, so none is skipped.
  [ "$model" = "$before" ] || build "$model" -O1 -DBFS -DMEMLIM=$memory_mb_max
}

# Changes to a temporary directory with the models.
prepare() {
  mkdir -p "$cache"
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  command -v gcc >/dev/null || install_gcc
  PATH=$PATH:$cache/spin/usr/bin
  command -v spin >/dev/null || unpack_spin
  cp "$spec"/*.pml .
}

# build <model> <compiler flag>...: builds the verifier ./pan.
build() {
  spin -a "$1" >&2 || die "spin rejected the model"
  gcc "${@:2}" -w -DSAFETY -DNOREDUCE -o pan pan.c || die "cannot compile the verifier"
}

install_gcc() {
  if [ "${CI:-}" != true ] || ! command -v apt-get >/dev/null; then die "gcc is not installed"; fi
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600 -o Acquire::Retries=3)
  [ "$(id -u)" = 0 ] || apt=(sudo "${apt[@]}")
  { "${apt[@]}" update && "${apt[@]}" install -y --no-install-recommends gcc libc6-dev; } >/dev/null || die "cannot install gcc"
}

# Uses package lists of its own, so it needs no root and changes nothing outside the cache.
unpack_spin() {
  command -v apt-get >/dev/null || die "spin is not installed (macOS: brew install spin)"
  echo "downloading spin"
  mkdir -p lists/partial
  local apt=(apt-get -qq -o Dir::State::lists="$work/lists" -o Dir::Cache="$work" -o APT::Sandbox::User="$(id -un)" -o Acquire::Retries=3)
  { "${apt[@]}" update && "${apt[@]}" download spin && dpkg-deb --extract spin_*.deb "$cache/spin"; } >/dev/null ||
    die "cannot download spin; install it and run this again"
}

# check <number of names given> <name> <expected verdict> <setting>...
check() {
  local named=$1 name=$2 expected=$3 setting settings=()
  shift 3
  # A counterexample must violate the expected property, so no other one is checked then.
  if [ "$expected" = holds ]; then set -- "${properties[@]}" "$@"; else set -- "$expected" "$@"; fi
  for setting in "$@"; do
    [[ $setting == *=* ]] || setting=$setting=1
    if ! [[ $setting =~ ^[A-Za-z0-9]+=[0-7]$ ]] || ! grep -qF "READ(${setting%=*});" "$settings_file"; then
      die "$name: $setting is no setting of $settings_file with a value from 0 to 7"
    fi
    settings+=("$setting")
  done

  rm -f "$model.trail"
  local status=0 actual states
  (ulimit -t $cpu_seconds_max && exec env -i "${settings[@]}" ./pan -E -w22) >report 2>&1 || status=$?
  actual=$(verdict "$status")
  states=$(awk '/states, stored/ { printf "%d", $1 }' report)

  if [ "$actual" = "$expected" ]; then
    printf 'ok    %-28s %9s states  %s\n' "$name" "$states" "$(describe "$actual")"
    if [ "$named" -gt 0 ]; then replay "${settings[@]}"; fi
    return 0
  fi
  printf 'FAIL  %-28s %9s states  %s; expected: %s\n' "$name" "${states:-?}" "$(describe "$actual")" "$(describe "$expected")"
  if [ "$actual" = incomplete ]; then grep -v '^Depth=' report | head -n 8 | sed 's/^/        /'; fi
  replay "${settings[@]}"
  return 1
}

# verdict <pan's exit status>: prints holds, incomplete, or the property or goal whose assertion failed.
verdict() {
  local violated
  violated=$(sed -nE 's/^pan:1: assertion violated \(? *!\(([A-Za-z]+)\).*/\1/p' report)
  if [ -n "$violated" ]; then
    echo "$violated"
  elif [ "$1" -eq 0 ] && grep -q 'errors: 0$' report && ! grep -Eq 'not completed|too small|MEMLIM|out of memory' report; then
    echo holds
  else
    echo incomplete
  fi
}

describe() {
  case $1 in
    holds) echo "no counterexample" ;;
    incomplete) echo "the search is incomplete" ;;
    reach*) echo "has a witness for $1" ;;
    *) echo "violates $1" ;;
  esac
}

# replay <setting>...: runs the verifier along the last counterexample, and prints what the model says at each step.
replay() {
  [ -e "$model.trail" ] || return 0
  env -i "$@" ./pan -r -S -w10 | awk '/^(pan|spin):/ { ended = 1 } !ended { print "        " $0 }'
}

main "$@"
