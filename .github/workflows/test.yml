name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  readme:
    name: The README's test command on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0  # Some tests read earlier releases from the history.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: ./jbang test

  rest:
    name: The rest of CI (${{ matrix.name }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: crash-test
            lanes: --only=apps
          - name: records
            lanes: --only=records
          - name: faults
            lanes: --only=faults
          - name: the lab and the other clusters
            lanes: --only=lab --only=screen --only=shell --only=shapes --only=releases
          - name: Docker
            lanes: --only=docker
          - name: no cluster
            lanes: >-
              --without=apps --without=records --without=faults --without=lab --without=screen --without=shell
              --without=shapes --without=releases --without=docker
    uses: ./.github/workflows/ci-run.yml
    with:
      arguments: --rest --no-skips -v ${{ matrix.lanes }}

  windows:
    name: A short lab on Windows
    runs-on: windows-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: choco install jbang --yes --no-progress
      - run: jbang catalog add --name kraft-lab jbang-catalog.json
      - run: jbang lab@kraft-lab --timeouts fast --records 100000 --out runs/windows
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: windows-run
          path: runs/windows

  compose:
    name: The lab in Docker Compose, with the official images
    runs-on: ubuntu-latest
    timeout-minutes: 30
    env:
      KRAFT_LAB_TIMEOUTS: fast
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Start the nodes and both web UIs
        run: docker compose -f compose/compose.yaml --profile ui up -d --wait
      - run: ./jbang lab --runtime docker --timeouts fast --records 100000 --out runs/compose
      - name: Ask both web UIs for the brokers and a topic
        run: |
          ./jbang create-topic ui_check
          .github/check-web-uis ui_check http://127.0.0.1:8080 http://127.0.0.1:8082
      - name: Show the logs of the containers
        if: failure()
        run: docker compose -f compose/compose.yaml --profile ui logs --tail 200
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: compose-run
          path: runs/compose
