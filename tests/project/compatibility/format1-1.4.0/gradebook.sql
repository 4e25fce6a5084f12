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
INSERT INTO "assignment" VALUES('d716e86a75c243489d6af6f5ecd016fd','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('886bf77063d14ff3978a009f135c1775','check-encode','49cf817030f34e299b6db57cafcdf12d','GradeCell');
INSERT INTO "base_cell" VALUES('6ee979d90e064f5793d7f9efc22937a1','check-decoder','49cf817030f34e299b6db57cafcdf12d','GradeCell');
INSERT INTO "base_cell" VALUES('2c84f924c44e46fe97a9d4126600aa96','check-exchange','49cf817030f34e299b6db57cafcdf12d','GradeCell');
INSERT INTO "base_cell" VALUES('348443298b104974aeed863f664e5f06','check-serve','49cf817030f34e299b6db57cafcdf12d','GradeCell');
INSERT INTO "base_cell" VALUES('a21139cbce3245aaa815ee4bef475026','reflection-patience','49cf817030f34e299b6db57cafcdf12d','GradeCell');
INSERT INTO "base_cell" VALUES('92b5d48f0050407e90b65d87623c1004','reflection-silence','49cf817030f34e299b6db57cafcdf12d','GradeCell');
INSERT INTO "base_cell" VALUES('87402a8530834c308c9f74da9ca7cc9e','reflection-limit','49cf817030f34e299b6db57cafcdf12d','GradeCell');
INSERT INTO "base_cell" VALUES('d444cef1ac844a3f94849be8bdee98fc','encode','49cf817030f34e299b6db57cafcdf12d','SolutionCell');
INSERT INTO "base_cell" VALUES('4b1fd5c24c71485ebc64b6fb9990250d','decoder','49cf817030f34e299b6db57cafcdf12d','SolutionCell');
INSERT INTO "base_cell" VALUES('d2693b5aacb9431ca3ccec4de080a370','exchange','49cf817030f34e299b6db57cafcdf12d','SolutionCell');
INSERT INTO "base_cell" VALUES('f8452939ff7f42bfa9a22a78cf067692','serve','49cf817030f34e299b6db57cafcdf12d','SolutionCell');
INSERT INTO "base_cell" VALUES('1e3f634ca89d4888a720b6e19f3936db','reflection-patience','49cf817030f34e299b6db57cafcdf12d','SolutionCell');
INSERT INTO "base_cell" VALUES('b6e28373b885457a8ecf93cf1dc75dda','reflection-silence','49cf817030f34e299b6db57cafcdf12d','SolutionCell');
INSERT INTO "base_cell" VALUES('9a6524b3cc154c85b514ecc267a2efcc','reflection-limit','49cf817030f34e299b6db57cafcdf12d','SolutionCell');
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
INSERT INTO "comment" VALUES('a3f52dfbaf6a42cd8a9f34dc57f89e07','f41b35457f974af7abc85102ff6463bb','d444cef1ac844a3f94849be8bdee98fc','No response.',NULL);
INSERT INTO "comment" VALUES('b07fc7f6a50140339e2c37c098c163bd','f41b35457f974af7abc85102ff6463bb','4b1fd5c24c71485ebc64b6fb9990250d','No response.',NULL);
INSERT INTO "comment" VALUES('575a1629f32547ae83ded38510ce681b','f41b35457f974af7abc85102ff6463bb','d2693b5aacb9431ca3ccec4de080a370','No response.',NULL);
INSERT INTO "comment" VALUES('e4617479914343e0a26241cecb84ccb3','f41b35457f974af7abc85102ff6463bb','f8452939ff7f42bfa9a22a78cf067692','No response.',NULL);
INSERT INTO "comment" VALUES('587fdda377a94d86bf4f4254a0ad4163','f41b35457f974af7abc85102ff6463bb','1e3f634ca89d4888a720b6e19f3936db','No response.',NULL);
INSERT INTO "comment" VALUES('4afe980d40b7431e8fd41ba305bc562b','f41b35457f974af7abc85102ff6463bb','b6e28373b885457a8ecf93cf1dc75dda','No response.',NULL);
INSERT INTO "comment" VALUES('618b9ed0e9494d7681cac9049c5e3961','f41b35457f974af7abc85102ff6463bb','9a6524b3cc154c85b514ecc267a2efcc','No response.',NULL);
INSERT INTO "comment" VALUES('cad662a5df2e414582451fa793fd2910','b1d2f9f79909449b914dd4466aed5f30','d444cef1ac844a3f94849be8bdee98fc','No response.',NULL);
INSERT INTO "comment" VALUES('a483a2ecd4a14b83b584e803e6a519ff','b1d2f9f79909449b914dd4466aed5f30','4b1fd5c24c71485ebc64b6fb9990250d','No response.',NULL);
INSERT INTO "comment" VALUES('0c8a516e7a824ad9baa15ef0fd072883','b1d2f9f79909449b914dd4466aed5f30','d2693b5aacb9431ca3ccec4de080a370','No response.',NULL);
INSERT INTO "comment" VALUES('650245bc62cf4ff7954dfdb27873729c','b1d2f9f79909449b914dd4466aed5f30','f8452939ff7f42bfa9a22a78cf067692','No response.',NULL);
INSERT INTO "comment" VALUES('6506696cff2a4e4abc969974b2c2f71a','b1d2f9f79909449b914dd4466aed5f30','1e3f634ca89d4888a720b6e19f3936db','No response.',NULL);
INSERT INTO "comment" VALUES('6cf2ec34b25f45e49327816162422e07','b1d2f9f79909449b914dd4466aed5f30','b6e28373b885457a8ecf93cf1dc75dda','No response.',NULL);
INSERT INTO "comment" VALUES('fa346049987f4f30a4632d35440894b1','b1d2f9f79909449b914dd4466aed5f30','9a6524b3cc154c85b514ecc267a2efcc','No response.',NULL);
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
INSERT INTO "ds101_due_dates" VALUES('d716e86a75c243489d6af6f5ecd016fd','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('01cf490261254167b8ee7a6d3fac865f','26663 days, 0:00:00');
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
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-encode','1.4.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-decoder','1.4.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-exchange','1.4.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-serve','1.4.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-encode','1.4.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-decoder','1.4.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-exchange','1.4.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-serve','1.4.0','[]');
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
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-encode','1.4.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-decoder','1.4.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-exchange','1.4.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-serve','1.4.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-encode','1.4.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-decoder','1.4.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-exchange','1.4.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-serve','1.4.0','1.1');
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
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.4.0');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',951809027,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',10.0,11.0,'[["first", "holds"]]','',479944966,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',1.0,7.0,'[["first", "holds"]]','',2014445513,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',8.0,8.0,'[["first", "holds"]]','',1483349534,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',951809027,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',10.0,11.0,'[["first", "holds"]]','',479944966,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',1.0,7.0,'[["first", "holds"]]','',2014445513,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',8.0,8.0,'[["first", "holds"]]','',1483349534,1,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','7ff3a2d3f446f7fd47f7181c2a86b8f7664a27284b100276a821adf877ecce00','','["it was run"]',1.5,'2027-01-04 02:05:00.212974');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','a381731cc586533af88d8411afe1243cd4c93d3773af4f6f79f354a8f25dff52','','["it was run"]',1.5,'2027-01-04 02:05:00.413999');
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
INSERT INTO "grade" VALUES('1b9f30bec1b649ae8f59240a4e377fbf','f41b35457f974af7abc85102ff6463bb','886bf77063d14ff3978a009f135c1775',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('958c469a5e3b4019bf7138e1da13aa96','f41b35457f974af7abc85102ff6463bb','6ee979d90e064f5793d7f9efc22937a1',10.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ef033069ec7741e3994ef46e70fa491c','f41b35457f974af7abc85102ff6463bb','2c84f924c44e46fe97a9d4126600aa96',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('401699f7baee4de889eb33ddd810e6e4','f41b35457f974af7abc85102ff6463bb','348443298b104974aeed863f664e5f06',8.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b7912a4eddb941a4884f7e5039deb13e','f41b35457f974af7abc85102ff6463bb','a21139cbce3245aaa815ee4bef475026',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('fd354c68c5e24d9184158cb03c3139a9','f41b35457f974af7abc85102ff6463bb','92b5d48f0050407e90b65d87623c1004',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('439b34c744184ab193c22b2b6be077a4','f41b35457f974af7abc85102ff6463bb','87402a8530834c308c9f74da9ca7cc9e',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('17d200de95ad42fe8cc939a997fa3b75','b1d2f9f79909449b914dd4466aed5f30','886bf77063d14ff3978a009f135c1775',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8b8655c8ad194929b5201de3f3c1f61e','b1d2f9f79909449b914dd4466aed5f30','6ee979d90e064f5793d7f9efc22937a1',10.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('7acaa39d0dc84ccc919bd5aa0f0fb2f8','b1d2f9f79909449b914dd4466aed5f30','2c84f924c44e46fe97a9d4126600aa96',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3d3cc289609540378939fd6197c8cc49','b1d2f9f79909449b914dd4466aed5f30','348443298b104974aeed863f664e5f06',8.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('7148e65847ae48e0a0fa46a08658779f','b1d2f9f79909449b914dd4466aed5f30','a21139cbce3245aaa815ee4bef475026',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('0455986946d74fd993bc8f68c32c9e91','b1d2f9f79909449b914dd4466aed5f30','92b5d48f0050407e90b65d87623c1004',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('5f7131d603e04c939e32676419ee0b94','b1d2f9f79909449b914dd4466aed5f30','87402a8530834c308c9f74da9ca7cc9e',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('886bf77063d14ff3978a009f135c1775',4.0,'code');
INSERT INTO "grade_cells" VALUES('6ee979d90e064f5793d7f9efc22937a1',11.0,'code');
INSERT INTO "grade_cells" VALUES('2c84f924c44e46fe97a9d4126600aa96',7.0,'code');
INSERT INTO "grade_cells" VALUES('348443298b104974aeed863f664e5f06',8.0,'code');
INSERT INTO "grade_cells" VALUES('a21139cbce3245aaa815ee4bef475026',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('92b5d48f0050407e90b65d87623c1004',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('87402a8530834c308c9f74da9ca7cc9e',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('49cf817030f34e299b6db57cafcdf12d','lab01-framing','d716e86a75c243489d6af6f5ecd016fd','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('d444cef1ac844a3f94849be8bdee98fc');
INSERT INTO "solution_cells" VALUES('4b1fd5c24c71485ebc64b6fb9990250d');
INSERT INTO "solution_cells" VALUES('d2693b5aacb9431ca3ccec4de080a370');
INSERT INTO "solution_cells" VALUES('f8452939ff7f42bfa9a22a78cf067692');
INSERT INTO "solution_cells" VALUES('1e3f634ca89d4888a720b6e19f3936db');
INSERT INTO "solution_cells" VALUES('b6e28373b885457a8ecf93cf1dc75dda');
INSERT INTO "solution_cells" VALUES('9a6524b3cc154c85b514ecc267a2efcc');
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
INSERT INTO "source_cell" VALUES('146dc990ea37463992179b95caf19d92','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message:
    a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8,
    and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','4290e916d786c1a9bf8e042bd74ff0ff','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('3040aa2a44764481a243cfd2254d161e','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('052b1d1de9ce473a91090fc5e33efb83','decoder','code',0,'class Decoder:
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
        raise NotYet  # your code, in place of this line','719f52fe8a679c0eea481307f99d0423','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('34afdfa89104404088a9e129616a2533','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('dfc43a7d361e450e860d39e16cf48118','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message
    that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds
            after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','95c842e7e47b7233dbd7caf90f5f3673','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('7d701db0c23c4d279eb9630a9943cef6','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('ce093348e45748b2b3a5d6fb2c117490','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages
    back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or
    keeps the server waiting for `timeout` seconds, close its connection and
    keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','620c52aad6491ea5649386b768a4cbc9','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('8d0eb96e72de49dd8436ff2097a863c4','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('50d3a118c99545539807c3ea8690d7e5','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('42005e6ff5674e7882590e10df3d5207','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','49cf817030f34e299b6db57cafcdf12d');
INSERT INTO "source_cell" VALUES('e4c9e5dbdc224dcb8f476d06bbe95f39','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','49cf817030f34e299b6db57cafcdf12d');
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
INSERT INTO "submitted_assignment" VALUES('c7e6fd5151684ffb88f3b4365609b58f','d716e86a75c243489d6af6f5ecd016fd','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('01cf490261254167b8ee7a6d3fac865f','d716e86a75c243489d6af6f5ecd016fd','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('f41b35457f974af7abc85102ff6463bb','c7e6fd5151684ffb88f3b4365609b58f','49cf817030f34e299b6db57cafcdf12d',0,4.2);
INSERT INTO "submitted_notebook" VALUES('b1d2f9f79909449b914dd4466aed5f30','01cf490261254167b8ee7a6d3fac865f','49cf817030f34e299b6db57cafcdf12d',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
