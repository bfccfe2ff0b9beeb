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
    runs-on: ubuntu-24.04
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

  simulation:
    name: Simulation ${{ matrix.range }}
    needs: seed
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        range: [0, 1, 2, 3]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - run: integration-tests/scripts/simulation 1000 $((${{ needs.seed.outputs.seed }} + 1000 * ${{ matrix.range }}))

  fuzz:
    name: Fuzz ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        target: [bus, commands, console, data, documents, json, lua, permissions, queries]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - run: integration-tests/fuzzers/run 1800 ${{ matrix.target }}
      - if: failure()
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: fuzz-${{ matrix.target }}
          path: |
            integration-tests/fuzzers/target/fuzz/*/findings
            integration-tests/fuzzers/target/fuzz/*/log
