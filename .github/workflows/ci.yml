name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The tests create network namespaces and mount small file systems.
      options: --privileged --init
    env:
      XDG_CACHE_HOME: /var/cache/ci
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the linters compare with released commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: tests/interop/clients/go/go.mod
          cache: false
      - name: Cache compiled objects, clang-tidy's results and the clients
        uses: actions/cache@v4
        with:
          path: /var/cache/ci
          key: debian-12-${{ github.sha }}
          restore-keys: debian-12-
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: .build/test-logs
          include-hidden-files: true
