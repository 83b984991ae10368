"""Prints the slowest test classes and the failures of all .trx files of a folder and, as the last line, the sum of their counters."""

import collections
import pathlib
import sys
import xml.etree.ElementTree as xml

SLOWEST = 10
MESSAGE_LINES = 12
NAMESPACE = "{http://microsoft.com/schemas/VisualStudio/TeamTest/2010}"


def main(folder: str) -> int:
    passed = failed = skipped = 0
    seconds: dict[str, float] = collections.defaultdict(float)
    failures: list[str] = []
    for file in sorted(pathlib.Path(folder).rglob("*.trx")):
        run = xml.parse(file).getroot()
        for result in run.iter(f"{NAMESPACE}UnitTestResult"):
            hours, minutes, rest = result.get("duration", "00:00:00").split(":")
            test_class = result.get("testName", "").split("(")[0].rpartition(".")[0]
            seconds[test_class] += int(hours) * 3600 + int(minutes) * 60 + float(rest)
            if result.get("outcome") == "Failed":
                message = result.findtext(f".//{NAMESPACE}Message") or ""
                failures.append("\n    ".join([result.get("testName", ""), *message.splitlines()[:MESSAGE_LINES]]))
        for info in run.iter(f"{NAMESPACE}RunInfo"):
            text = info.findtext(f"{NAMESPACE}Text") or ""
            if info.get("outcome") == "Error" and "[FAIL]" not in text:  # A test hung or ended its process, or a cleanup failed.
                failed += 1
                output = run.findtext(f"{NAMESPACE}ResultSummary/{NAMESPACE}Output/{NAMESPACE}StdOut") or ""
                failures.append("\n    ".join(text.splitlines()[:MESSAGE_LINES] + output.splitlines()[-2 * MESSAGE_LINES:]))
        counters = run.find(f"{NAMESPACE}ResultSummary/{NAMESPACE}Counters")
        if counters is None:
            failed += 1  # A run without counters was cut off: that is a failure too.
            failures.append(f"{file.name} was cut off")
            continue
        total = int(counters.get("total", "0"))
        ran = int(counters.get("executed", "0"))
        good = int(counters.get("passed", "0"))
        passed += good
        failed += ran - good
        skipped += total - ran
    print(f"slowest {SLOWEST} classes:")
    for name in sorted(seconds, key=lambda name: -seconds[name])[:SLOWEST]:
        print(f"  {seconds[name]:5.0f} s  {name}")
    for failure in failures:
        print(f"failed: {failure}")
    line = f"total: {passed} passed, {failed} failed"
    print(line + (f", {skipped} skipped" if skipped else ""))
    return 0 if failed == 0 and passed > 0 else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
