name: Failover

on:
  pull_request:
    paths: ['**.properties']
  schedule:
    - cron: '0 3 * * 1'

permissions:
  contents: read

jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      # Set these two variables of your repository to your copy of kraft-lab, and to a tag or a commit in it.
      - uses: actions/checkout@v7
        with:
          repository: ${{ vars.KRAFT_LAB_REPOSITORY }}
          ref: ${{ vars.KRAFT_LAB_REF }}
          path: kraft-lab
          # If that copy is private, store a token that can read it in this secret.
          token: ${{ secrets.KRAFT_LAB_TOKEN || github.token }}
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: >
          kraft-lab/jbang lab --scenario failover --slo stall=8s --junit failover.xml --out failover
          --producer-config producer.properties --consumer-config consumer.properties
          --broker-config broker.properties
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: failover
          path: |
            failover
            failover.xml
