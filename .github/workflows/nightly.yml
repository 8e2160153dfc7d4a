name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: The nightly tier
    uses: ./.github/workflows/ci-run.yml
    with:
      arguments: --nightly
