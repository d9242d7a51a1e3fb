# The long and timed tests, every night, with fresh seeds.
name: Soak

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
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
      - run: ./soak --minutes 180
