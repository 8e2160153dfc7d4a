name: Verify

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    services:
      postgres:
        image: postgres:17
        env:
          POSTGRES_HOST_AUTH_METHOD: trust
        ports: [5432]
        options: --health-cmd "pg_isready -h 127.0.0.1" --health-interval 2s --health-retries 30
    steps:
      - uses: actions/checkout@v7
      # The cache holds Maven's downloads and kraft-lab.jar. Its key is a hash of pom.xml, which pins the version.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # This step needs kraft-lab.url to be set in pom.xml.
      - run: mvn --batch-mode verify
        env:
          PGHOST: 127.0.0.1
          PGPORT: ${{ job.services.postgres.ports['5432'] }}
          PGDATABASE: postgres
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: crash-test
          path: |
            target/crash-test
            target/crash-test.xml
