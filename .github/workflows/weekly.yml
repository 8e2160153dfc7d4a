name: Weekly

on:
  schedule:
    - cron: '17 4 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  weekly:
    name: Other platforms and frameworks
    uses: ./.github/workflows/ci-run.yml
    # The Kubernetes tests need cgroup v1, which GitHub's own runners lack, so they are left out there.
    # To include them, set the repository variable WEEKLY_RUNNER to the label of a Debian runner with cgroup v1.
    with:
      runner: ${{ vars.WEEKLY_RUNNER || 'ubuntu-latest' }}
      arguments: --weekly ${{ !vars.WEEKLY_RUNNER && '--without=kubernetes' || '' }}

  mutation:
    name: Mutation tests of the code that decides
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5.1
        with:
          maven-version: 3.10.3
      - run: tests/mutate -Dthreads=2 -DmutationThreshold=90
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: mutation-reports
          path: target/mutation
