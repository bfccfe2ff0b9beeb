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
