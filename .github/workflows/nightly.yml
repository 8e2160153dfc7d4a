name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: All tests except the soak tests
    # The Kubernetes tests need cgroup v1, which GitHub's own runners lack, so they are left out there.
    # To include them, set the repository variable NIGHTLY_RUNNER to the label of a Debian runner with cgroup v1.
    runs-on: ${{ vars.NIGHTLY_RUNNER || 'ubuntu-latest' }}
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # Some tests read earlier releases from the history.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          # The last version is the default.
          java-version: |
            25
            17
      - name: Put the newer JDK where the tests look for it
        run: sudo mkdir -p /usr/lib/jvm && sudo ln -sfnT "${JAVA_HOME_25_X64:-$JAVA_HOME_25_ARM64}" /usr/lib/jvm/jdk-25
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the nightly tier as root, in a clone that root owns
        run: |
          sudo rm -rf "$RUNNER_TEMP/kraft-lab"
          sudo cp -R . "$RUNNER_TEMP/kraft-lab"
          sudo env CI=true "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "$RUNNER_TEMP/kraft-lab/.ci/run" \
            --nightly --all -v ${{ !vars.NIGHTLY_RUNNER && '--without=kubernetes' || '' }}
      - name: Remove the clone, which the runner itself can't delete
        if: always()
        run: sudo rm -rf "$RUNNER_TEMP/kraft-lab"
