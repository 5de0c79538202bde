name: Weekly

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        part: [forms, solutions, fuzzers, seeds, bugs, warnings, compiler, sanitizers, apache]
    uses: ./.github/workflows/tests.yml
    with:
      name: ${{ matrix.part }}
      command: ./lab test --long --only ${{ matrix.part }}
