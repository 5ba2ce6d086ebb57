# SPDX-License-Identifier: Apache-2.0
"""grafana.py DASHBOARD METRICS: prints a test for promtool, in which each query of the dashboard is run on these metrics of a
node of the cluster `demo`. Fails where a query names a metric, or a legend a label, that is not there."""

import json
import re
import sys

# A cluster without a disk has no paths, and one that is well no warnings and no failures.
MAY_BE_EMPTY = {'quorumd_disk_path_up', 'quorumd_warning', 'quorumd_resource_failures_total'}


def main():
    with open(sys.argv[1], encoding='utf-8') as dashboard, open(sys.argv[2], encoding='utf-8') as metrics:
        panels, lines = json.load(dashboard)['panels'], metrics.read().splitlines()
    served = {line.split()[2] for line in lines if line.startswith('# TYPE ')}
    samples = [re.fullmatch(r'(\w+)(?:\{(.*)\})? (\S+)', line).groups('') for line in lines if not line.startswith('#')]
    series = [{'series': f'{name}{{job="quorumd",instance="alpha",{labels}}}', 'values': value} for name, labels, value in samples]
    tests = []
    for target in (target for panel in panels for target in panel['targets']):
        query = target['expr'].replace('$cluster', 'demo')
        names = set(re.findall(r'quorumd_\w+', query))
        assert names and names <= served, f'{query}: no node has {names - served}'
        # Only series with all labels of the legend count.
        for label in re.findall(r'{{(\w+)}}', target['legendFormat']):
            query = f'({query}) unless on ({label}) vector(1)'
        tests.append({'expr': f'(count({query}) or vector(0)) >= bool {0 if names & MAY_BE_EMPTY else 1}', 'eval_time': '0m',
                      'exp_samples': [{'labels': '{}', 'value': 1}]})
    json.dump({'tests': [{'interval': '1m', 'input_series': series, 'promql_expr_test': tests}]}, sys.stdout)


main()
