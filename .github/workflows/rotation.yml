name: Rotation

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: write

concurrency: rotation

jobs:
  rotation:
    runs-on: ubuntu-latest
    # The suites install packages of Debian 12 as root, and create namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v6
        with:
          go-version-file: tests/interop/clients/go/go.mod
          cache: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: mamba-org/setup-micromamba@v2
      # A step that has started may finish, and the passes must still be committed.
      - run: npm run rotation -- 270 --soaks
        timeout-minutes: 345
      - name: Commit the passes
        if: ${{ !cancelled() }}
        run: |
          npm run rotation -- --save
          git diff --quiet tools/tests/passes.tsv && exit 0
          git config user.name "github-actions[bot]"
          git config user.email "github-actions[bot]@users.noreply.github.com"
          git commit -m "tests: record the passes of the rotation" tools/tests/passes.tsv
          git pull --rebase --autostash
          git push
