name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  DIST: .build/dist/${{ github.ref_name }}

jobs:
  # This job is quick, so a wrong tag is refused before anything is compiled.
  chart:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
      - run: ops/release "$GITHUB_REF_NAME" chart
      - uses: actions/upload-artifact@v4
        with:
          name: release-chart
          path: ${{ env.DIST }}
          include-hidden-files: true

  test:
    needs: chart
    uses: ./.github/workflows/ci.yml

  programs:
    needs: chart
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    container: debian:12
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ops/setup build
      - run: ops/release "$GITHUB_REF_NAME" package tarball
      - name: Test checksums and logs on this processor
        run: |
          ops/build package base_test broker_log_core_test broker_log_test
          for test in base_test broker_log_core_test broker_log_test; do ".build/package/bin/$test" --gtest_brief=1; done
      - uses: actions/upload-artifact@v4
        with:
          name: release-programs-${{ matrix.runner }}
          path: ${{ env.DIST }}
          include-hidden-files: true

  image:
    needs: programs
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    env:
      CONTAINER_ENGINE: docker
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: release-programs-${{ matrix.runner }}
          path: ${{ env.DIST }}
      - run: ops/release "$GITHUB_REF_NAME" image
      - name: Start a broker from the image, and read a record back
        run: |
          docker run --detach --name broker "sealane:$(ops/version)"
          docker exec broker curl --fail --silent --retry 30 --retry-all-errors --retry-delay 1 localhost:9644/readyz
          docker exec --env SEALANE_BOOTSTRAP=127.0.0.1:9092 broker sh -ec \
            'sealane topic create first; echo one | sealane topic produce first; sealane topic consume first -c 1 | grep -x one'
      - uses: actions/upload-artifact@v4
        with:
          name: release-image-${{ matrix.runner }}
          path: ${{ env.DIST }}/*-image-*
          include-hidden-files: true

  publish:
    needs: [test, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          pattern: release-*
          merge-multiple: true
          path: ${{ env.DIST }}
      - run: ops/release "$GITHUB_REF_NAME" checksums
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes "$DIST"/*
        env:
          GH_TOKEN: ${{ github.token }}
