#!/usr/bin/env bash
# lint-java.sh FILE: compiles a Java file with every warning as an error. The files that it uses are compiled first, without
# warnings. The jars are those of the nearest pom.xml above it, or else ZooKeeper's and Curator's.
# shellcheck source=tools/interop/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../interop/lib.sh"

directory=$(cd "$(dirname "$1")" && pwd)
project=$directory
until [[ -e $project/pom.xml || $project -ef . || $project = / ]]; do project=$(dirname "$project"); done
jars=$cache/${project##*/}-jars
if [[ ! -e $project/pom.xml || $project = "$interop" ]]; then project=$interop jars=$INTEROP_JARS; fi
need_java
fetch_by_maven "$project/pom.xml" "$jars"

classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT
javac=(javac -J-XX:TieredStopAtLevel=1 -proc:none --release 25 -cp "$classes:$jars/*" -d "$classes")
package=$(sed -n 's/^package \(.*\);/\1/p' "$1" | tr . /)
"${javac[@]}" -nowarn -sourcepath "${directory%"/$package"}" "$1"
# The two that are left out concern the jars: the paths in their manifests, and annotations whose classes are missing.
"${javac[@]}" -Xlint:all,-path,-classfile -Werror "$1"
