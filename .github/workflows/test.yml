# Workflows only call scripts that ./test --full runs too, so that they cannot break unnoticed (see WorkflowTests).
name: Test

on:
  push:
    branches: ['**']
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  full-suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The tests install Debian's packages, and create network namespaces and containers.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size 2g
      # The clone belongs to another user than the container's.
      env: { GIT_CONFIG_COUNT: 1, GIT_CONFIG_KEY_0: safe.directory, GIT_CONFIG_VALUE_0: '*' }
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 11.0.x }
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none }
      - run: ./test --full

  systems:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 11.0.x }
      - uses: actions/setup-node@v4
        with: { node-version: 26 }
      - run: node build/make.mjs first-game
      - run: node build/make.mjs xunit gate tests/Egregore.Tests
      - run: node build/make.mjs xunit gate tests/Egregore.Server.Core.Tests
