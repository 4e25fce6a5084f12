"""One temporary file per worker: it still contains pairs after a crash."""
# Breaks: done means done

from ds101 import on
from ds101.labs.lab07 import COORDINATOR, FILES, Append, Contents, Done, Member, Read, Rename, Renamed, Task, group

def part_of(key, parts):
    return sum(key.encode()) % parts

class Worker(Member):

    @on(Task)
    def begin(self, task, coordinator):
        self.send(FILES, Read(self.inputs(task), task))

    @on(Contents)
    def work(self, contents, files):
        attempt = self.storage.get('attempt', 0) + 1
        self.storage['attempt'] = attempt
        names = {}
        for file, pairs in self.results(contents.task, contents.pairs).items():
            draft = f'{file} by {self.id}'
            names[draft] = file
            for key, value in pairs:
                self.send(FILES, Append(draft, key, value))
        self.send(FILES, Rename(names, contents.task))

    def results(self, task, pairs):
        if task.kind == 'reduce':
            file, = self.outputs(task)
            return {file: [(key, self.JOB.reduce(key, values)) for key, values in group(pairs).items()]}
        emitted = [new for key, value in pairs for new in self.JOB.map(key, value)]
        return {file: [(key, value) for key, value in emitted if part_of(key, self.PARTS) == part] for part, file in enumerate(self.outputs(task))}

    @on(Renamed)
    def report(self, renamed, files):
        self.send(COORDINATOR, Done(renamed.task))
