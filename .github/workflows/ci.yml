name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # by a release
  # Every night, ops/soak runs instead of .ci/run.
  schedule:
    - cron: "17 1 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 350 || 90 }}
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
          apt-get install -y -qq --no-install-recommends ca-certificates git maven zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the linters compare with released commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: tests/interop/clients/go/go.mod
          cache: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Install Maven 3.10 with Debian's Maven
        run: |
          mvn -q -B dependency:copy -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=/opt
          tar -C /opt -xzf /opt/apache-maven-3.10.3-bin.tar.gz
          echo /opt/apache-maven-3.10.3/bin >>"$GITHUB_PATH"
      - uses: mamba-org/setup-micromamba@v2 # also fetches the S3 servers
        with:
          init-shell: none
      - uses: ./.github/actions/python
      - name: Cache compiled objects, clang-tidy's results and the clients
        uses: actions/cache@v4
        with:
          path: |
            /var/cache/ci/ccache
            /var/cache/ci/sealane/*
            !/var/cache/ci/sealane/soak
          # A cache is never overwritten, and only the nightly run builds with sanitizers.
          key: debian-12-${{ github.event_name }}-${{ github.sha }}
          restore-keys: |
            debian-12-${{ github.event_name }}-
            debian-12-
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        uses: actions/cache/restore@v4
        with:
          path: /var/cache/ci/sealane/soak/results.json
          key: soak-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: soak-
      - if: github.event_name == 'schedule'
        run: ops/soak --minutes 320
      # The results of a failed run matter most, and actions/cache would not save them.
      - if: always() && github.event_name == 'schedule'
        uses: actions/cache/save@v4
        with:
          path: /var/cache/ci/sealane/soak/results.json
          key: soak-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always() && github.event_name == 'schedule'
        run: ops/soak --status
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          path: |
            .build/test-logs
            /var/cache/ci/sealane/soak/logs
          include-hidden-files: true
