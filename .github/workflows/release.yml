# A tag such as v0.2.0 tests, packs and publishes that version. A manual run does all of it except publishing.
# This workflow passes actionlint, but has never run. CONTRIBUTING.md lists the settings that it needs.
name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+*']
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  full-suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # The tests install Debian's packages, and create network namespaces and containers.
    container:
      image: node:20-bookworm
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 10.0.x }
      - run: git config --global --add safe.directory "$PWD"
      - run: ./test --full

  # One set of packages serves all systems: it has the native libraries of each.
  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 10.0.x }
      - uses: actions/setup-node@v4
        with: { node-version: 20 }
      - run: ./pack "${TAG#v}"
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || 'v0.0.0-trial' }}
      - uses: actions/upload-artifact@v4
        with: { name: packages, path: artifacts/packages, if-no-files-found: error }

  systems:
    needs: pack
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with: { path: engine }
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 10.0.x }
      - uses: actions/download-artifact@v4
        with: { name: packages, path: packages }
      - name: Build and test the cores
        working-directory: engine
        run: |
          for tests in Egregore.Tests Egregore.Authority.Tests; do
            dotnet test "tests/$tests" -c Release --filter 'Suite!=Full'
          done
      - name: Make, test, export and publish a game from the packages
        run: |
          dotnet nuget add source "$GITHUB_WORKSPACE/packages"
          dotnet new install packages/Egregore.Templates.*.nupkg
          dotnet new egregore -n MyGame
          dotnet test MyGame/tests
          dotnet run --project MyGame -- export --out ../client
          dotnet publish MyGame -o server
      - name: Serve it
        run: |
          dotnet server/egregore.dll &
          trap 'kill %1' EXIT
          curl --fail --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:5170/health/ready

  publish:
    if: github.event_name == 'push'
    needs: [full-suite, systems]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    steps:
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 10.0.x }
      - uses: actions/setup-node@v4
        with:
          node-version: 20
          registry-url: ${{ vars.NPM_REGISTRY }}
      - uses: actions/download-artifact@v4
        with: { name: packages }
      - run: dotnet nuget push '*.nupkg' --source "$SOURCE" --api-key "$API_KEY" --skip-duplicate
        env:
          SOURCE: ${{ vars.NUGET_SOURCE }}
          API_KEY: ${{ secrets.NUGET_API_KEY }}
      - run: npm publish ./egregore-*.tgz --tag "$CHANNEL"
        env:
          CHANNEL: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
