name: Release

on:
  release:
    types: [published]

permissions:
  contents: write

jobs:
  attach:
    name: Attach the JAR and its catalog to the release
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # Some tests read earlier releases from the history.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - run: mvn --batch-mode package
      - name: Run a short lab with the JAR
        run: java -jar target/release/kraft-lab.jar lab --timeouts fast --records 10000
      - run: gh release upload "$TAG" target/release/kraft-lab.jar target/release/jbang-catalog.json --clobber
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.event.release.tag_name }}
