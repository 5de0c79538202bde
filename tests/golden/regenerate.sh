#!/usr/bin/env bash
# tests/golden/regenerate.sh LIBS: makes the golden messages and assignments anew with Apache Kafka's own code.
# LIBS is a directory with the jars of Apache Kafka 4.4.0 (mvn -f tests/conformance/pom.xml
# dependency:copy-dependencies -DoutputDirectory=LIBS). Needs a JDK, 17 or later.
set -euo pipefail

libs=$(readlink -f "${1:?"usage: tests/golden/regenerate.sh LIBS"}")
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
rm -rf "$root/tests/golden/messages"
java -cp "$libs/*" "$root/tests/conformance/java/GoldenBytes.java" "$libs" "$root/tests/golden/messages"
java -cp "$libs/*" "$root/tests/conformance/java/AssignorAnswers.java" >"$root/tests/golden/groups/assignors.txt"
java -cp "$libs/*" "$root/tests/conformance/java/DerivedState.java" >"$root/tests/golden/metadata/derived_state.txt"
du -sh "$root/tests/golden/messages"
