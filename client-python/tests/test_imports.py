import ast
import graphlib
from pathlib import Path

import mini_redis


def test_no_modules_import_each_other_in_a_circle():
    imports = {}
    for file in Path(mini_redis.__file__).parent.glob("*.py"):
        imports[file.stem] = set()
        for node in ast.walk(ast.parse(file.read_text())):  # also in functions and TYPE_CHECKING
            if isinstance(node, ast.ImportFrom) and node.level:
                imports[file.stem] |= {node.module or each.name for each in node.names}
            elif isinstance(node, (ast.Import, ast.ImportFrom)):
                assert "mini_redis" not in ast.unparse(node)
    assert "_queue" in imports["_worker"]
    graphlib.TopologicalSorter(imports).prepare()
