# A tag such as v0.2.0 tests, builds and publishes that version. A manual run does all of it except publishing.
# CONTRIBUTING.md lists the settings that it needs.
name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+*']
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  # One set of packages serves all systems: it has the native libraries of each.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 11.0.x }
      - uses: actions/setup-node@v4
        with: { node-version: 26 }
      - run: node build/make.mjs release "${TAG#v}"
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || 'v0.1.0-trial' }}
      - uses: actions/upload-artifact@v4
        with: { name: release, path: artifacts/release, if-no-files-found: error }

  publish:
    if: github.event_name == 'push'
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with: { dotnet-version: 11.0.x }
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          registry-url: ${{ vars.NPM_REGISTRY }}
      - uses: actions/download-artifact@v4
        with: { name: release, path: artifacts/release }
      - run: node build/make.mjs upload
        env:
          NUGET_SOURCE: ${{ vars.NUGET_SOURCE }}
          NUGET_API_KEY: ${{ secrets.NUGET_API_KEY }}
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
