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
INSERT INTO "assignment" VALUES('43a740d829a34e6bb66dfb7c1da48b45','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('00ca55a3d5e7430ab7f6c6ef29fa4ba3','check-encode','78b2c2fdade34fe9945459168a479153','GradeCell');
INSERT INTO "base_cell" VALUES('22688cc9959c4c83a26b9af53c31a653','check-decoder','78b2c2fdade34fe9945459168a479153','GradeCell');
INSERT INTO "base_cell" VALUES('9f2dfe01cd6d4bca81865f4ec9e67f99','check-exchange','78b2c2fdade34fe9945459168a479153','GradeCell');
INSERT INTO "base_cell" VALUES('954e8f4bd80d4f7d8df6e569df0aabe0','check-serve','78b2c2fdade34fe9945459168a479153','GradeCell');
INSERT INTO "base_cell" VALUES('c36201a335fe4a008e3b093c2f8f06a4','reflection-patience','78b2c2fdade34fe9945459168a479153','GradeCell');
INSERT INTO "base_cell" VALUES('67d2fb2ac10b48248a22f1b47a6307ae','reflection-silence','78b2c2fdade34fe9945459168a479153','GradeCell');
INSERT INTO "base_cell" VALUES('e415b5aa0337449f9136eff53df65283','reflection-limit','78b2c2fdade34fe9945459168a479153','GradeCell');
INSERT INTO "base_cell" VALUES('1d52b81035a1453896438a5b43f0ae84','encode','78b2c2fdade34fe9945459168a479153','SolutionCell');
INSERT INTO "base_cell" VALUES('cffba19204b2437c8c8faca6717c3cdc','decoder','78b2c2fdade34fe9945459168a479153','SolutionCell');
INSERT INTO "base_cell" VALUES('73addaf7626e4b588def4c28f1bf1b9b','exchange','78b2c2fdade34fe9945459168a479153','SolutionCell');
INSERT INTO "base_cell" VALUES('8389096176f642be97e04911dc804f0f','serve','78b2c2fdade34fe9945459168a479153','SolutionCell');
INSERT INTO "base_cell" VALUES('4586eab90e614d84b9bac4df21fe52c3','reflection-patience','78b2c2fdade34fe9945459168a479153','SolutionCell');
INSERT INTO "base_cell" VALUES('8d906a7e90154449aa7458f54ccf5b39','reflection-silence','78b2c2fdade34fe9945459168a479153','SolutionCell');
INSERT INTO "base_cell" VALUES('2478b037d0da4115a42d8610e8bcbb62','reflection-limit','78b2c2fdade34fe9945459168a479153','SolutionCell');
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
INSERT INTO "comment" VALUES('a7dac9254c364169bd2723590b65a3a6','9453e61eb5524dfbb988ca02cf5e1e4f','1d52b81035a1453896438a5b43f0ae84','No response.',NULL);
INSERT INTO "comment" VALUES('10aa4558e3e14e189e67af277f94985a','9453e61eb5524dfbb988ca02cf5e1e4f','cffba19204b2437c8c8faca6717c3cdc','No response.',NULL);
INSERT INTO "comment" VALUES('ed2008349c55430383ddd86d1e96a733','9453e61eb5524dfbb988ca02cf5e1e4f','73addaf7626e4b588def4c28f1bf1b9b','No response.',NULL);
INSERT INTO "comment" VALUES('3737928bc85d4c0ab4bdc615be1b9ff3','9453e61eb5524dfbb988ca02cf5e1e4f','8389096176f642be97e04911dc804f0f','No response.',NULL);
INSERT INTO "comment" VALUES('aedaf938665f45079f7eea67ca25fe48','9453e61eb5524dfbb988ca02cf5e1e4f','4586eab90e614d84b9bac4df21fe52c3','No response.',NULL);
INSERT INTO "comment" VALUES('7d9c1c87032a4d13a9c40cae45dc9932','9453e61eb5524dfbb988ca02cf5e1e4f','8d906a7e90154449aa7458f54ccf5b39','No response.',NULL);
INSERT INTO "comment" VALUES('69c56db9dd6545a0a8d37e3bbab16d57','9453e61eb5524dfbb988ca02cf5e1e4f','2478b037d0da4115a42d8610e8bcbb62','No response.',NULL);
INSERT INTO "comment" VALUES('d5e06392540640418a78474a46fa4f12','a0e3a0b6f62647eba64f11bb8c337cb4','1d52b81035a1453896438a5b43f0ae84','No response.',NULL);
INSERT INTO "comment" VALUES('582eac3b86484949ab515b65559e96bb','a0e3a0b6f62647eba64f11bb8c337cb4','cffba19204b2437c8c8faca6717c3cdc','No response.',NULL);
INSERT INTO "comment" VALUES('e13dccd2a4654ab580916ba3c447e781','a0e3a0b6f62647eba64f11bb8c337cb4','73addaf7626e4b588def4c28f1bf1b9b','No response.',NULL);
INSERT INTO "comment" VALUES('6b01a890367f4a26b3274b3386a5c180','a0e3a0b6f62647eba64f11bb8c337cb4','8389096176f642be97e04911dc804f0f','No response.',NULL);
INSERT INTO "comment" VALUES('64512a803d134218806a467dbac0979b','a0e3a0b6f62647eba64f11bb8c337cb4','4586eab90e614d84b9bac4df21fe52c3','No response.',NULL);
INSERT INTO "comment" VALUES('61e3ec0d719047c38da3a6ec35320250','a0e3a0b6f62647eba64f11bb8c337cb4','8d906a7e90154449aa7458f54ccf5b39','No response.',NULL);
INSERT INTO "comment" VALUES('330768e121df4371801eeb6adb4f774f','a0e3a0b6f62647eba64f11bb8c337cb4','2478b037d0da4115a42d8610e8bcbb62','No response.',NULL);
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
INSERT INTO "ds101_due_dates" VALUES('43a740d829a34e6bb66dfb7c1da48b45','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('d26bf292b6854878852bb8ee7f5d74a3','26663 days, 0:00:00');
CREATE TABLE ds101_excusals (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	PRIMARY KEY (lab, student)
);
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
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.2');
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
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',737066178,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',5.0,11.0,'[["first", "holds"]]','',608178797,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',7.0,7.0,'[["first", "holds"]]','',1547654543,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',4.0,8.0,'[["first", "holds"]]','',1754042791,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',737066178,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',5.0,11.0,'[["first", "holds"]]','',608178797,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',7.0,7.0,'[["first", "holds"]]','',1547654543,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',4.0,8.0,'[["first", "holds"]]','',1754042791,1,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','123cd694009054bcf03a3ee9c5666213aec5abf124b6352ea28fe140690c676a','','["it was run"]',1.5,'2027-01-01 15:14:32.777298');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','db9620552667ba957ff1b76150c5c9ddcc5ef38d55bf65fdf851afd49e9959bd','','["it was run"]',1.5,'2027-01-01 15:14:32.955600');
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
INSERT INTO "grade" VALUES('6d72921bc1ae44a58a73644f27ea4f56','9453e61eb5524dfbb988ca02cf5e1e4f','00ca55a3d5e7430ab7f6c6ef29fa4ba3',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1388fef8148b4b36a7b1e5832779e12c','9453e61eb5524dfbb988ca02cf5e1e4f','22688cc9959c4c83a26b9af53c31a653',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a37015d4a9f54f33a39cbc6e90143a01','9453e61eb5524dfbb988ca02cf5e1e4f','9f2dfe01cd6d4bca81865f4ec9e67f99',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2dde93b976294c89b2300809dda629ae','9453e61eb5524dfbb988ca02cf5e1e4f','954e8f4bd80d4f7d8df6e569df0aabe0',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('4347706399c24e3bbfb05865e012f107','9453e61eb5524dfbb988ca02cf5e1e4f','c36201a335fe4a008e3b093c2f8f06a4',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('975d915e704f4786a5d49abadfe92214','9453e61eb5524dfbb988ca02cf5e1e4f','67d2fb2ac10b48248a22f1b47a6307ae',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('67aff7327a484f51b23df448c8f20953','9453e61eb5524dfbb988ca02cf5e1e4f','e415b5aa0337449f9136eff53df65283',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f0e37a8652ed4a94a0c71cdec2a3fb10','a0e3a0b6f62647eba64f11bb8c337cb4','00ca55a3d5e7430ab7f6c6ef29fa4ba3',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('11d4dbf946a648918a127d0df4a991c7','a0e3a0b6f62647eba64f11bb8c337cb4','22688cc9959c4c83a26b9af53c31a653',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('e8ac03152c4a45edad5e7a30b9fe6bb4','a0e3a0b6f62647eba64f11bb8c337cb4','9f2dfe01cd6d4bca81865f4ec9e67f99',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9416653daacb44fda1dc580d09fa0baa','a0e3a0b6f62647eba64f11bb8c337cb4','954e8f4bd80d4f7d8df6e569df0aabe0',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b6ef59839e624d76a9a1b2268d758b2a','a0e3a0b6f62647eba64f11bb8c337cb4','c36201a335fe4a008e3b093c2f8f06a4',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f8b470166c9c420e96b7a65c7a8f8858','a0e3a0b6f62647eba64f11bb8c337cb4','67d2fb2ac10b48248a22f1b47a6307ae',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('39d5b742a5e8429c9969d9051a970fea','a0e3a0b6f62647eba64f11bb8c337cb4','e415b5aa0337449f9136eff53df65283',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('00ca55a3d5e7430ab7f6c6ef29fa4ba3',4.0,'code');
INSERT INTO "grade_cells" VALUES('22688cc9959c4c83a26b9af53c31a653',11.0,'code');
INSERT INTO "grade_cells" VALUES('9f2dfe01cd6d4bca81865f4ec9e67f99',7.0,'code');
INSERT INTO "grade_cells" VALUES('954e8f4bd80d4f7d8df6e569df0aabe0',8.0,'code');
INSERT INTO "grade_cells" VALUES('c36201a335fe4a008e3b093c2f8f06a4',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('67d2fb2ac10b48248a22f1b47a6307ae',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('e415b5aa0337449f9136eff53df65283',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('78b2c2fdade34fe9945459168a479153','lab01-framing','43a740d829a34e6bb66dfb7c1da48b45','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('1d52b81035a1453896438a5b43f0ae84');
INSERT INTO "solution_cells" VALUES('cffba19204b2437c8c8faca6717c3cdc');
INSERT INTO "solution_cells" VALUES('73addaf7626e4b588def4c28f1bf1b9b');
INSERT INTO "solution_cells" VALUES('8389096176f642be97e04911dc804f0f');
INSERT INTO "solution_cells" VALUES('4586eab90e614d84b9bac4df21fe52c3');
INSERT INTO "solution_cells" VALUES('8d906a7e90154449aa7458f54ccf5b39');
INSERT INTO "solution_cells" VALUES('2478b037d0da4115a42d8610e8bcbb62');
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
INSERT INTO "source_cell" VALUES('ff4f215a64ca4bf1beab8eb6ae2458a5','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message: a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8, and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','23cfb66997f25b6980f418a81d457d27','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('4b10011582504bcbb3a30936b9b8f109','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('9a244990e82944c1b2b31029a3e86b09','decoder','code',0,'class Decoder:
    """Extracts the messages from one byte stream, however the stream is split into pieces."""

    def __init__(self):
        """Create a decoder for a new stream."""
        raise NotYet  # your code, in place of this line

    def feed(self, data: bytes) -> list[str]:
        """Accept the next piece of the stream and return the messages that it completes, in order.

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
        raise NotYet  # your code, in place of this line','8accc32c21089127ab8ce5374c24be22','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('62bbaeb16d3843dea5b20c72e24d76a5','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('0a16c4efe0d841c7828c64c65055e9d0','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','60871c705278fe88eb5e856743bab503','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('c7f3ad5974084f569f964bc7505d7cbe','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('513f3f299e374c14bc8a9cbf0e7f9fea','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or keeps the server
    waiting for `timeout` seconds, close its connection and keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','1064ddce0650872809a65ed37300db70','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('6d99e5bd7c1a4ca5b17e0f55e9100290','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('33b01ccc6c93466daec11c3eb6dd333e','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('53f84dc3f406421697e88fe1ea8675b1','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','78b2c2fdade34fe9945459168a479153');
INSERT INTO "source_cell" VALUES('1f9ddec2d2dd49e78201360afb3be9bc','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','78b2c2fdade34fe9945459168a479153');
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
INSERT INTO "submitted_assignment" VALUES('447c99bbecf64be7b6f4e531abbd68ea','43a740d829a34e6bb66dfb7c1da48b45','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('d26bf292b6854878852bb8ee7f5d74a3','43a740d829a34e6bb66dfb7c1da48b45','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('9453e61eb5524dfbb988ca02cf5e1e4f','447c99bbecf64be7b6f4e531abbd68ea','78b2c2fdade34fe9945459168a479153',0,3.8);
INSERT INTO "submitted_notebook" VALUES('a0e3a0b6f62647eba64f11bb8c337cb4','d26bf292b6854878852bb8ee7f5d74a3','78b2c2fdade34fe9945459168a479153',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
