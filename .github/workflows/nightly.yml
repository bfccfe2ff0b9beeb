# Runs all tests with a new seed every night. `mvn verify -Pfull -Dseed=N` repeats a run.
name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seed:
    runs-on: ubuntu-latest
    outputs:
      seed: ${{ steps.choose.outputs.seed }}
    steps:
      - id: choose
        run: |
          seed=$((SRANDOM / 4))
          echo "seed=$seed" >>"$GITHUB_OUTPUT"
          echo "The random tests run with -Dseed=$seed" | tee -a "$GITHUB_STEP_SUMMARY"

  test:
    name: Seed ${{ needs.seed.outputs.seed }}
    needs: seed
    uses: ./.github/workflows/ci.yml
    with:
      seed: ${{ needs.seed.outputs.seed }}
      complete: true

  fuzz:
    name: Fuzz ${{ matrix.target }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        target: [bus, commands, console, data, documents, json, lua, queries]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: integration-tests/fuzzers/run 1800 ${{ matrix.target }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: fuzz-${{ matrix.target }}
          path: |
            integration-tests/fuzzers/target/fuzz/*/findings
            integration-tests/fuzzers/target/fuzz/*/log
