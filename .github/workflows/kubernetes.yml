name: Kubernetes

on:
  push:
    branches: [main]
    paths:
      - .github/workflows/kubernetes.yml
      - ops/docs/cluster/kubernetes.md
      - ops/helm/**
      - tests/kubernetes/**
      - topology/model/kubernetes.*
      - topology/plan/chart_values.*
  pull_request:
    paths:
      - .github/workflows/kubernetes.yml
      - ops/docs/cluster/kubernetes.md
      - ops/helm/**
      - tests/kubernetes/**
      - topology/model/kubernetes.*
      - topology/plan/chart_values.*

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  node:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The node runs in namespaces of its own. Its containerd cannot stack overlays on the container's overlay.
      options: --privileged --init
      volumes: [/var/tmp]
    env:
      XDG_CACHE_HOME: /var/cache/ci
      TMPDIR: /var/tmp
    steps:
      - name: Install the container runtime, and what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git zstd \
            containerd runc containernetworking-plugins busybox-static iptables
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: ./.github/actions/python
      - name: Reuse the objects that CI has compiled
        uses: actions/cache/restore@v4
        with:
          path: |
            /var/cache/ci/ccache
            /var/cache/ci/sealane/*
            !/var/cache/ci/sealane/soak
          key: debian-12-${{ github.event_name }}-${{ github.sha }}
          restore-keys: debian-12-
      - run: ops/setup
      - run: ops/build release sealane sealane-broker sealane-mirror
      - run: tests/kubernetes/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: kubernetes-logs
          path: |
            /var/tmp/sealane-kubernetes-*/node/logs
            /var/tmp/sealane-kubernetes-*/node/var/log/pods
