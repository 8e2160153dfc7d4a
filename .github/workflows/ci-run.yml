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
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # Some tests read earlier releases from the history.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version is the default.
          java-version: |
            25
            17
      - name: Put the newer JDK where the tests look for it
        run: sudo mkdir -p /usr/lib/jvm && sudo ln -sfnT "${JAVA_HOME_25_X64:-$JAVA_HOME_25_ARM64}" /usr/lib/jvm/jdk-25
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
