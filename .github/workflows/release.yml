name: Release

# The files of a published release may be immutable, so they are attached to a draft, which is published afterwards.
on:
  push:
    tags: ['v*']

permissions:
  contents: write

jobs:
  attach:
    name: Publish a release with the JAR and its catalog
    runs-on: ubuntu-latest
    timeout-minutes: 30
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
      - run: mvn --batch-mode package
      - name: Check that the tag names the JAR's version
        run: test "$(java -jar target/release/kraft-lab.jar --version)" = "kraft-lab ${GITHUB_REF_NAME#v}"
      - name: Run a short lab with the JAR
        run: java -jar target/release/kraft-lab.jar lab --timeouts fast --records 10000
      - name: Write the installation commands for the release's notes
        run: |
          files=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME
          cat > target/notes.md << END
          ## Install kraft-lab

          With [JBang](https://www.jbang.dev/download/), run these commands. They replace an earlier installation.

          ~~~bash
          jbang catalog add --global --force --name kraft-lab $files/jbang-catalog.json
          jbang lab@kraft-lab --timeouts fast --records 100000
          ~~~

          JBang asks once whether you trust this address. In a script, first run \`jbang trust add $files/\`.

          In the Spring Boot example, set \`kraft-lab.url\` to <$files/kraft-lab.jar>,
          and \`kraft-lab.version\` to ${GITHUB_REF_NAME#v}.

          END
      - name: Attach the files to a draft, and publish it
        run: |
          gh release view "$TAG" > /dev/null || gh release create "$TAG" --draft --verify-tag --generate-notes
          gh release upload "$TAG" target/release/kraft-lab.jar target/release/jbang-catalog.json --clobber
          notes=$(gh release view "$TAG" --json body --jq .body)
          if [[ $notes != *'## Install kraft-lab'* ]]; then
            printf '%s\n' "$notes" >> target/notes.md
            gh release edit "$TAG" --notes-file target/notes.md
          fi
          gh release edit "$TAG" --draft=false
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.ref_name }}
