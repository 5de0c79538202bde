name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # The tests create namespaces and start their own Docker engine. --init reaps the processes that they kill.
      options: --privileged --init
    env:
      LANG: C.UTF-8
      # The runner mounts its own engine's socket, whose published ports this container cannot reach.
      DOCKER_HOST: unix:///nonexistent
    steps:
      - name: Install what the checkout and the cache need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git procps zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # Some tests read the commits of earlier releases.
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version: "1.25" # Debian's Go is too old for lab 19 and the twin test.
          cache: false
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache
            ~/.npm
            ~/go/pkg/mod
          key: ci-${{ github.sha }}
          restore-keys: ci-
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports
          path: .lab/test-reports/
          include-hidden-files: true
