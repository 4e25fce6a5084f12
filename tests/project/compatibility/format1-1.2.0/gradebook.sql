BEGIN TRANSACTION;
CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL);
INSERT INTO "alembic_version" VALUES('e43177bfe90b');
CREATE TABLE assignment (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	duedate DATETIME, 
	course_id VARCHAR(128) NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (name), 
	FOREIGN KEY(course_id) REFERENCES course (id)
);
INSERT INTO "assignment" VALUES('fcd23da8645f490c8ccb42507c4ef91d','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('65f15a4665ff4e8c964ab1a9466a06e6','check-encode','ed0e3793e69b4fd2bca90a84c7b33082','GradeCell');
INSERT INTO "base_cell" VALUES('bbd63cc4f22041e69d0d9c18b4089b01','check-decoder','ed0e3793e69b4fd2bca90a84c7b33082','GradeCell');
INSERT INTO "base_cell" VALUES('cfb2156d35fa408bafb87745bce69a68','check-exchange','ed0e3793e69b4fd2bca90a84c7b33082','GradeCell');
INSERT INTO "base_cell" VALUES('0433464c09104ba488f93e4728964ff3','check-serve','ed0e3793e69b4fd2bca90a84c7b33082','GradeCell');
INSERT INTO "base_cell" VALUES('e1564fad9fd6482493ff93f7c346300a','reflection-patience','ed0e3793e69b4fd2bca90a84c7b33082','GradeCell');
INSERT INTO "base_cell" VALUES('b21cd324fce14adaba9c63ffb1fed021','reflection-silence','ed0e3793e69b4fd2bca90a84c7b33082','GradeCell');
INSERT INTO "base_cell" VALUES('f27606527512489a81477cb28490072a','reflection-limit','ed0e3793e69b4fd2bca90a84c7b33082','GradeCell');
INSERT INTO "base_cell" VALUES('34cfdc219df847feb6265ecfebf76eb2','encode','ed0e3793e69b4fd2bca90a84c7b33082','SolutionCell');
INSERT INTO "base_cell" VALUES('32590c3d6825489c905f3b9ebf7016cc','decoder','ed0e3793e69b4fd2bca90a84c7b33082','SolutionCell');
INSERT INTO "base_cell" VALUES('a306cb5725564b5a8317cd6dd19ea955','exchange','ed0e3793e69b4fd2bca90a84c7b33082','SolutionCell');
INSERT INTO "base_cell" VALUES('133aa53d47e54e4582a352c11291e412','serve','ed0e3793e69b4fd2bca90a84c7b33082','SolutionCell');
INSERT INTO "base_cell" VALUES('2e23044814b742bcb58603889665c263','reflection-patience','ed0e3793e69b4fd2bca90a84c7b33082','SolutionCell');
INSERT INTO "base_cell" VALUES('7f6d9328a4a1413b9197aeca23042050','reflection-silence','ed0e3793e69b4fd2bca90a84c7b33082','SolutionCell');
INSERT INTO "base_cell" VALUES('39e3c942a7a7445a999b37a8c0120568','reflection-limit','ed0e3793e69b4fd2bca90a84c7b33082','SolutionCell');
CREATE TABLE comment (
	id VARCHAR(32) NOT NULL, 
	notebook_id VARCHAR(32), 
	cell_id VARCHAR(32), 
	auto_comment TEXT, 
	manual_comment TEXT, 
	PRIMARY KEY (id), 
	UNIQUE (cell_id, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES submitted_notebook (id), 
	FOREIGN KEY(cell_id) REFERENCES base_cell (id)
);
INSERT INTO "comment" VALUES('ef659db1d7cc49c5b86a905343e4482e','bef2347d43e84708a3e848deea130137','34cfdc219df847feb6265ecfebf76eb2','No response.',NULL);
INSERT INTO "comment" VALUES('e170b66caad94390b2f0e377d05c1981','bef2347d43e84708a3e848deea130137','32590c3d6825489c905f3b9ebf7016cc','No response.',NULL);
INSERT INTO "comment" VALUES('563b53af3e66435eb0ddb10fda43b6de','bef2347d43e84708a3e848deea130137','a306cb5725564b5a8317cd6dd19ea955','No response.',NULL);
INSERT INTO "comment" VALUES('7f6f50a3c9404351b1866186af31dc05','bef2347d43e84708a3e848deea130137','133aa53d47e54e4582a352c11291e412','No response.',NULL);
INSERT INTO "comment" VALUES('b2fdb2f220c543cebe01b45107a7a5d0','bef2347d43e84708a3e848deea130137','2e23044814b742bcb58603889665c263','No response.',NULL);
INSERT INTO "comment" VALUES('8070666e16d4440eb563f7796179b980','bef2347d43e84708a3e848deea130137','7f6d9328a4a1413b9197aeca23042050','No response.',NULL);
INSERT INTO "comment" VALUES('fbed93e470314b10991ed269ca58b957','bef2347d43e84708a3e848deea130137','39e3c942a7a7445a999b37a8c0120568','No response.',NULL);
INSERT INTO "comment" VALUES('0a51e8755bb24c2a9d1b64d3a2a36990','28c413b9c8ff45d18f259aa00848a9c6','34cfdc219df847feb6265ecfebf76eb2','No response.',NULL);
INSERT INTO "comment" VALUES('5f164f9064794aa4abbbdf519685c5e3','28c413b9c8ff45d18f259aa00848a9c6','32590c3d6825489c905f3b9ebf7016cc','No response.',NULL);
INSERT INTO "comment" VALUES('fc0b632f9e444f0bb5f20927defb4822','28c413b9c8ff45d18f259aa00848a9c6','a306cb5725564b5a8317cd6dd19ea955','No response.',NULL);
INSERT INTO "comment" VALUES('63c91a08ab8e4648b188ea63430c64c7','28c413b9c8ff45d18f259aa00848a9c6','133aa53d47e54e4582a352c11291e412','No response.',NULL);
INSERT INTO "comment" VALUES('a58c7cb9a9e14d6287b7b2ce6fbbcd29','28c413b9c8ff45d18f259aa00848a9c6','2e23044814b742bcb58603889665c263','No response.',NULL);
INSERT INTO "comment" VALUES('6df457675f2244c0b466635e21ef12ac','28c413b9c8ff45d18f259aa00848a9c6','7f6d9328a4a1413b9197aeca23042050','No response.',NULL);
INSERT INTO "comment" VALUES('bca74ddf0d6f402f883a513093d251f1','28c413b9c8ff45d18f259aa00848a9c6','39e3c942a7a7445a999b37a8c0120568','No response.',NULL);
CREATE TABLE course (
	id VARCHAR(128) NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (id)
);
INSERT INTO "course" VALUES('ds101');
INSERT INTO "course" VALUES('default_course');
CREATE TABLE ds101_brightspace_columns (
	lab VARCHAR(128) NOT NULL, 
	title TEXT NOT NULL, 
	PRIMARY KEY (lab)
);
CREATE TABLE ds101_canvas_columns (
	lab VARCHAR(128) NOT NULL, 
	title TEXT NOT NULL, 
	PRIMARY KEY (lab)
);
CREATE TABLE ds101_collection_times (
	lab VARCHAR(128) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	attachment BIGINT NOT NULL, 
	fingerprint VARCHAR(128) NOT NULL, 
	time DATETIME NOT NULL, 
	PRIMARY KEY (lab, number, attachment, fingerprint)
);
CREATE TABLE ds101_discarded_uploads (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	fingerprint TEXT NOT NULL, 
	PRIMARY KEY (lab, system, number)
);
CREATE TABLE ds101_due_dates (
	id VARCHAR(32) NOT NULL, 
	value TEXT NOT NULL, 
	PRIMARY KEY (id)
);
INSERT INTO "ds101_due_dates" VALUES('fcd23da8645f490c8ccb42507c4ef91d','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('f56760cc191543c4ba3c64d29ee5b71c','26663 days, 0:00:00');
CREATE TABLE ds101_excusals (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	PRIMARY KEY (lab, student)
);
CREATE TABLE ds101_failing_steps (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	steps JSON NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-encode','1.2.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-decoder','1.2.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-exchange','1.2.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-serve','1.2.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-encode','1.2.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-decoder','1.2.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-exchange','1.2.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-serve','1.2.0','[]');
CREATE TABLE ds101_first_times (
	lab VARCHAR(128) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	first DATETIME, 
	replaced DATETIME, 
	is_repeated BOOLEAN NOT NULL, 
	PRIMARY KEY (lab, number)
);
CREATE TABLE ds101_github_accounts (
	username VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	PRIMARY KEY (username)
);
CREATE TABLE ds101_grade_editions (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	edition VARCHAR(16) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-encode','1.2.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-decoder','1.2.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-exchange','1.2.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-serve','1.2.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-encode','1.2.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-decoder','1.2.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-exchange','1.2.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-serve','1.2.0','1.1');
CREATE TABLE ds101_grade_notes (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	notes JSON NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-encode','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-decoder','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-exchange','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-serve','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-encode','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-decoder','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-exchange','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-serve','[]');
CREATE TABLE ds101_grade_releases (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	checks VARCHAR(64) NOT NULL, 
	checks_version INTEGER NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.2.0');
CREATE TABLE ds101_group_copies (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	digest TEXT NOT NULL, 
	PRIMARY KEY (lab, student)
);
CREATE TABLE ds101_group_lists (
	lab VARCHAR(128) NOT NULL, 
	members JSON NOT NULL, 
	PRIMARY KEY (lab)
);
CREATE TABLE ds101_imported_grades (
	id INTEGER NOT NULL, 
	grade VARCHAR(32) NOT NULL, 
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	question TEXT NOT NULL, 
	version VARCHAR(64) NOT NULL, 
	points FLOAT NOT NULL, 
	comment TEXT NOT NULL, 
	grader TEXT NOT NULL, 
	graded DATETIME, 
	file TEXT NOT NULL, 
	imported DATETIME NOT NULL, 
	PRIMARY KEY (id)
);
CREATE TABLE ds101_list_entries (
	student VARCHAR(128) NOT NULL, 
	list_number INTEGER NOT NULL, 
	section TEXT NOT NULL, 
	is_missing BOOLEAN NOT NULL, 
	PRIMARY KEY (student)
);
CREATE TABLE ds101_listings (
	student VARCHAR(128) NOT NULL, 
	login TEXT NOT NULL, 
	sis_id TEXT NOT NULL, 
	successor TEXT NOT NULL, 
	PRIMARY KEY (student)
);
CREATE TABLE ds101_lms_maximums (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	points TEXT NOT NULL, 
	PRIMARY KEY (lab, system)
);
CREATE TABLE ds101_mark_versions (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	weights JSON NOT NULL, 
	checks VARCHAR(64) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
CREATE TABLE ds101_marks (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	question JSON NOT NULL, 
	points FLOAT, 
	most FLOAT NOT NULL, 
	verdicts JSON NOT NULL, 
	reason TEXT NOT NULL, 
	seed INTEGER NOT NULL, 
	size INTEGER NOT NULL, 
	alone BOOLEAN NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',1384695903,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',1.0,11.0,'[["first", "holds"]]','',2105407873,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',4.0,7.0,'[["first", "holds"]]','',1417815732,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',5.0,8.0,'[["first", "holds"]]','',483908054,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',1384695903,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',1.0,11.0,'[["first", "holds"]]','',2105407873,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',4.0,7.0,'[["first", "holds"]]','',1417815732,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',5.0,8.0,'[["first", "holds"]]','',483908054,1,0);
CREATE TABLE ds101_memberships (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	group_name TEXT NOT NULL, 
	PRIMARY KEY (lab, student)
);
CREATE TABLE ds101_participants (
	lab VARCHAR(128) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	name TEXT NOT NULL, 
	student TEXT NOT NULL, 
	submitted DATETIME, 
	maximum TEXT NOT NULL, 
	PRIMARY KEY (lab, number)
);
CREATE TABLE ds101_receipts (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	submitters JSON NOT NULL, 
	submitted TEXT NOT NULL, 
	PRIMARY KEY (lab, system, number)
);
CREATE TABLE ds101_removed_cells (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	cell VARCHAR(128) NOT NULL, 
	kind VARCHAR(16) NOT NULL, 
	manual JSON NOT NULL, 
	PRIMARY KEY (lab, student, cell, kind)
);
CREATE TABLE ds101_shared_entries (
	id VARCHAR(32) NOT NULL, 
	value TEXT NOT NULL, 
	PRIMARY KEY (id)
);
CREATE TABLE ds101_submission_numbers (
	submission VARCHAR(32) NOT NULL, 
	number INTEGER NOT NULL, 
	PRIMARY KEY (submission)
);
CREATE TABLE ds101_submissions (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	digest VARCHAR(64) NOT NULL, 
	refused TEXT NOT NULL, 
	notes JSON NOT NULL, 
	seconds FLOAT NOT NULL, 
	recorded DATETIME NOT NULL, 
	PRIMARY KEY (lab, student)
);
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','62e52448f8d1583f5cc6e3fddbbcabddf4c326a286bac95d9e11aa407d3f4fdd','','["it was run"]',1.5,'2027-01-02 10:00:25.058841');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','9da87c155f97d05e889b1bb889feffe9f448297896049814b436c2af40bd3256','','["it was run"]',1.5,'2027-01-02 10:00:25.196669');
CREATE TABLE ds101_uploads (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	name TEXT NOT NULL, 
	owners JSON NOT NULL, 
	answer JSON, 
	late BOOLEAN NOT NULL, 
	attachment BIGINT NOT NULL, 
	entry TEXT NOT NULL, 
	latest_fingerprint TEXT NOT NULL, 
	fingerprint TEXT NOT NULL, 
	timestamp TEXT NOT NULL, 
	PRIMARY KEY (lab, system, number)
);
CREATE TABLE grade (
	id VARCHAR(32) NOT NULL, 
	notebook_id VARCHAR(32), 
	cell_id VARCHAR(32), 
	auto_score FLOAT, 
	manual_score FLOAT, 
	extra_credit FLOAT, 
	needs_manual_grade BOOLEAN NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (cell_id, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES submitted_notebook (id), 
	FOREIGN KEY(cell_id) REFERENCES base_cell (id)
);
INSERT INTO "grade" VALUES('39ef6c0921644da083d0e61029fc2fe4','bef2347d43e84708a3e848deea130137','65f15a4665ff4e8c964ab1a9466a06e6',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('cd93ecb57efb4a39bdc1e204cfcbe190','bef2347d43e84708a3e848deea130137','bbd63cc4f22041e69d0d9c18b4089b01',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('fdd837a2084643e182366f1cb34a29ab','bef2347d43e84708a3e848deea130137','cfb2156d35fa408bafb87745bce69a68',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('34cc8160eba1494e8c96438f1d2a870d','bef2347d43e84708a3e848deea130137','0433464c09104ba488f93e4728964ff3',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('831ca0cb8b634cf2adda9066495b15cd','bef2347d43e84708a3e848deea130137','e1564fad9fd6482493ff93f7c346300a',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3fd469bace5d4fd894c14d30af4c5209','bef2347d43e84708a3e848deea130137','b21cd324fce14adaba9c63ffb1fed021',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('7c8c0796da9e454897411494efcaeff4','bef2347d43e84708a3e848deea130137','f27606527512489a81477cb28490072a',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d29ff80d6ff2471c9f72b20a30a23a32','28c413b9c8ff45d18f259aa00848a9c6','65f15a4665ff4e8c964ab1a9466a06e6',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('24c9af537e8f471f95a6e2c30dfe2056','28c413b9c8ff45d18f259aa00848a9c6','bbd63cc4f22041e69d0d9c18b4089b01',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9fe03e894e81488c986f1527e3e195f0','28c413b9c8ff45d18f259aa00848a9c6','cfb2156d35fa408bafb87745bce69a68',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('baafb6c655324d199abdf2ae7aae7937','28c413b9c8ff45d18f259aa00848a9c6','0433464c09104ba488f93e4728964ff3',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9e290bd3a5b049e9aeb01f129bebf192','28c413b9c8ff45d18f259aa00848a9c6','e1564fad9fd6482493ff93f7c346300a',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2b5c2794408e4e9695744da67eb2d832','28c413b9c8ff45d18f259aa00848a9c6','b21cd324fce14adaba9c63ffb1fed021',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d5ba50a38e93409eb83eac30df27efc4','28c413b9c8ff45d18f259aa00848a9c6','f27606527512489a81477cb28490072a',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('65f15a4665ff4e8c964ab1a9466a06e6',4.0,'code');
INSERT INTO "grade_cells" VALUES('bbd63cc4f22041e69d0d9c18b4089b01',11.0,'code');
INSERT INTO "grade_cells" VALUES('cfb2156d35fa408bafb87745bce69a68',7.0,'code');
INSERT INTO "grade_cells" VALUES('0433464c09104ba488f93e4728964ff3',8.0,'code');
INSERT INTO "grade_cells" VALUES('e1564fad9fd6482493ff93f7c346300a',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('b21cd324fce14adaba9c63ffb1fed021',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('f27606527512489a81477cb28490072a',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('ed0e3793e69b4fd2bca90a84c7b33082','lab01-framing','fcd23da8645f490c8ccb42507c4ef91d','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('34cfdc219df847feb6265ecfebf76eb2');
INSERT INTO "solution_cells" VALUES('32590c3d6825489c905f3b9ebf7016cc');
INSERT INTO "solution_cells" VALUES('a306cb5725564b5a8317cd6dd19ea955');
INSERT INTO "solution_cells" VALUES('133aa53d47e54e4582a352c11291e412');
INSERT INTO "solution_cells" VALUES('2e23044814b742bcb58603889665c263');
INSERT INTO "solution_cells" VALUES('7f6d9328a4a1413b9197aeca23042050');
INSERT INTO "solution_cells" VALUES('39e3c942a7a7445a999b37a8c0120568');
CREATE TABLE source_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	locked BOOLEAN NOT NULL, 
	source TEXT, 
	checksum VARCHAR(128), 
	notebook_id VARCHAR(32), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "source_cell" VALUES('90fa26cc606344ae82e685684199ce47','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message:
    a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8,
    and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','4290e916d786c1a9bf8e042bd74ff0ff','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('d80c023f4ec64d68b6075041f63e7ed5','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('9145aa28abcc48d8a681cb552b2f64dc','decoder','code',0,'class Decoder:
    """Extracts the messages from one byte stream,
    however the stream is split into pieces."""

    def __init__(self):
        """Create a decoder for a new stream."""
        raise NotYet  # your code, in place of this line

    def feed(self, data: bytes) -> list[str]:
        """Accept the next piece of the stream and return the messages
        that it completes, in order.

        The list is empty if the piece completes no frame.

        Raises:
            FrameTooLarge: As soon as a header announces more than LIMIT bytes.
            UnicodeDecodeError: If a payload is not valid UTF-8.
        """
        raise NotYet  # your code, in place of this line

    def finish(self) -> None:
        """Handle the end of the stream.

        Raises:
            Truncated: If the stream ended in the middle of a frame.
        """
        raise NotYet  # your code, in place of this line','719f52fe8a679c0eea481307f99d0423','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('62b4c291cd904b6fbb1de286181af04c','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('11835bf6f2b04245b2f3973c7a3f0f64','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message
    that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds
            after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','95c842e7e47b7233dbd7caf90f5f3673','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('6e181d61a8294e3c92b326377a8e1db1','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('53153f7329ad4829943d67dac8d636fc','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages
    back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or
    keeps the server waiting for `timeout` seconds, close its connection and
    keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','620c52aad6491ea5649386b768a4cbc9','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('0f82aaa150b6421a87a397c337af69da','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('fc6b83c125b14734986451580074a96d','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('400feca4ef6b4c7981cad7832481b17b','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','ed0e3793e69b4fd2bca90a84c7b33082');
INSERT INTO "source_cell" VALUES('0385dd34ff1a4a77842a455bf56caab4','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','ed0e3793e69b4fd2bca90a84c7b33082');
CREATE TABLE student (
	id VARCHAR(128) NOT NULL, 
	first_name VARCHAR(128), 
	last_name VARCHAR(128), 
	email VARCHAR(128), 
	lms_user_id VARCHAR(128), 
	PRIMARY KEY (id)
);
INSERT INTO "student" VALUES('ada',NULL,NULL,NULL,NULL);
INSERT INTO "student" VALUES('bob',NULL,NULL,NULL,NULL);
CREATE TABLE submitted_assignment (
	id VARCHAR(32) NOT NULL, 
	assignment_id VARCHAR(32), 
	student_id VARCHAR(128), 
	timestamp DATETIME, 
	extension DATETIME, 
	PRIMARY KEY (id), 
	UNIQUE (assignment_id, student_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id), 
	FOREIGN KEY(student_id) REFERENCES student (id)
);
INSERT INTO "submitted_assignment" VALUES('50a67e8fddfc494383cce2e776948949','fcd23da8645f490c8ccb42507c4ef91d','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('f56760cc191543c4ba3c64d29ee5b71c','fcd23da8645f490c8ccb42507c4ef91d','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
CREATE TABLE submitted_notebook (
	id VARCHAR(32) NOT NULL, 
	assignment_id VARCHAR(32), 
	notebook_id VARCHAR(32), 
	flagged BOOLEAN, 
	late_submission_penalty FLOAT, 
	PRIMARY KEY (id), 
	UNIQUE (notebook_id, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES submitted_assignment (id), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "submitted_notebook" VALUES('bef2347d43e84708a3e848deea130137','50a67e8fddfc494383cce2e776948949','ed0e3793e69b4fd2bca90a84c7b33082',0,2.6);
INSERT INTO "submitted_notebook" VALUES('28c413b9c8ff45d18f259aa00848a9c6','f56760cc191543c4ba3c64d29ee5b71c','ed0e3793e69b4fd2bca90a84c7b33082',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
