name: Autograding
on: [push, workflow_dispatch]
permissions: {contents: read}
jobs:
  grade:
    runs-on: '@runner@'
    steps:
      - uses: actions/checkout@v6
      - name: what the learners' programs need
        run: |
          sudo apt-get update -q
          sudo apt-get install -qy g++ librdkafka-dev python3-venv kcat default-jdk-headless
          python3 -m venv .lab/venv
          .lab/venv/bin/pip install -q 'confluent-kafka[avro]' kafka-python
@steps@
      - name: the results and the total
        if: always()
        env:
          STEPS: ${{ toJSON(steps) }}
        run: python3 .github/summary.py @labs@ >>"$GITHUB_STEP_SUMMARY"
      - name: what a teacher collects
        if: always()
        run: ./lab export --to handed-in || true
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: handed-in, path: handed-in, if-no-files-found: ignore}
