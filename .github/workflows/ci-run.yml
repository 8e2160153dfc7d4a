name: Run .ci/run

on:
  workflow_call:
    inputs:
      arguments:
        type: string
        default: ''
      runner:
        type: string
        default: ubuntu-latest

permissions:
  contents: read

jobs:
  run:
    runs-on: ${{ inputs.runner }}
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0  # Some tests read earlier releases from the history.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5.1
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - name: Run the tests as root, in a clone that root owns
        run: |
          sudo rm -rf "$RUNNER_TEMP/kraft-lab"
          sudo cp -R . "$RUNNER_TEMP/kraft-lab"
          sudo env CI=true "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "$RUNNER_TEMP/kraft-lab/.ci/run" \
            ${{ inputs.arguments }}
      - name: Remove the clone, which the runner itself can't delete
        if: always()
        run: sudo rm -rf "$RUNNER_TEMP/kraft-lab"
