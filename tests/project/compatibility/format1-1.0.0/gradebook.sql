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
INSERT INTO "assignment" VALUES('aaf84dc94ff24713bdea7b5f4c141a2d','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('c05159bf8d83450186c5bd9a6b2d6eaa','check-encode','0e57ada57f2c4dea86c56ea7f8bc5b80','GradeCell');
INSERT INTO "base_cell" VALUES('cc7a58284ef745f6a8d089d9dc1c7252','check-decoder','0e57ada57f2c4dea86c56ea7f8bc5b80','GradeCell');
INSERT INTO "base_cell" VALUES('38633c1914a64fb7bcb6b67c00487779','check-exchange','0e57ada57f2c4dea86c56ea7f8bc5b80','GradeCell');
INSERT INTO "base_cell" VALUES('6bb19ca99ed7484b86d740b8af4ab5fe','check-serve','0e57ada57f2c4dea86c56ea7f8bc5b80','GradeCell');
INSERT INTO "base_cell" VALUES('573c599664cb4e51b59eb93bbf8ec6d5','reflection-patience','0e57ada57f2c4dea86c56ea7f8bc5b80','GradeCell');
INSERT INTO "base_cell" VALUES('bf62a42f79354091a14e746543b052ef','reflection-silence','0e57ada57f2c4dea86c56ea7f8bc5b80','GradeCell');
INSERT INTO "base_cell" VALUES('11b102f13c7c46bdaf80433b6243f4a6','reflection-limit','0e57ada57f2c4dea86c56ea7f8bc5b80','GradeCell');
INSERT INTO "base_cell" VALUES('ec7f7687d34f4f93b134e79690ebc85e','encode','0e57ada57f2c4dea86c56ea7f8bc5b80','SolutionCell');
INSERT INTO "base_cell" VALUES('294a3b46532548ce913f2e4177264e13','decoder','0e57ada57f2c4dea86c56ea7f8bc5b80','SolutionCell');
INSERT INTO "base_cell" VALUES('faae68fc2090444baebc39ba7c1c0d41','exchange','0e57ada57f2c4dea86c56ea7f8bc5b80','SolutionCell');
INSERT INTO "base_cell" VALUES('2553e70ed920471a9941914e943aa33a','serve','0e57ada57f2c4dea86c56ea7f8bc5b80','SolutionCell');
INSERT INTO "base_cell" VALUES('e881a9fcb27d42d3bda3e7fac4387d70','reflection-patience','0e57ada57f2c4dea86c56ea7f8bc5b80','SolutionCell');
INSERT INTO "base_cell" VALUES('98b5d258770d42ca8a06472f60b79395','reflection-silence','0e57ada57f2c4dea86c56ea7f8bc5b80','SolutionCell');
INSERT INTO "base_cell" VALUES('a634698e235f4599bbd68ccbb5d7a774','reflection-limit','0e57ada57f2c4dea86c56ea7f8bc5b80','SolutionCell');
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
INSERT INTO "comment" VALUES('8fa4d4be8a8741a6b18f57ae23c3bc3f','9f9903d19dbc45eeac528a3b387edea9','ec7f7687d34f4f93b134e79690ebc85e','No response.',NULL);
INSERT INTO "comment" VALUES('8e45fe29b3874383b4ab929d6a62d5e2','9f9903d19dbc45eeac528a3b387edea9','294a3b46532548ce913f2e4177264e13','No response.',NULL);
INSERT INTO "comment" VALUES('a3b45f3e9ed744d99c200c5d43579562','9f9903d19dbc45eeac528a3b387edea9','faae68fc2090444baebc39ba7c1c0d41','No response.',NULL);
INSERT INTO "comment" VALUES('1fb32fcc09d54366b8b0ec99a42650e2','9f9903d19dbc45eeac528a3b387edea9','2553e70ed920471a9941914e943aa33a','No response.',NULL);
INSERT INTO "comment" VALUES('54ccb1366a09401182316e4a1f31a5ee','9f9903d19dbc45eeac528a3b387edea9','e881a9fcb27d42d3bda3e7fac4387d70','No response.',NULL);
INSERT INTO "comment" VALUES('4d3f1e8932294d0d9eea0e409990ee2b','9f9903d19dbc45eeac528a3b387edea9','98b5d258770d42ca8a06472f60b79395','No response.',NULL);
INSERT INTO "comment" VALUES('247492c7403d4082913a9906c22badcd','9f9903d19dbc45eeac528a3b387edea9','a634698e235f4599bbd68ccbb5d7a774','No response.',NULL);
INSERT INTO "comment" VALUES('f3a6d5e6d56946118bd7a51de21a52d2','3de83577b31d4c578299533db268eb18','ec7f7687d34f4f93b134e79690ebc85e','No response.',NULL);
INSERT INTO "comment" VALUES('87eecd92ca0e479abdd202d6c32b9a6e','3de83577b31d4c578299533db268eb18','294a3b46532548ce913f2e4177264e13','No response.',NULL);
INSERT INTO "comment" VALUES('c78375327cce489ebd576b001ceea95a','3de83577b31d4c578299533db268eb18','faae68fc2090444baebc39ba7c1c0d41','No response.',NULL);
INSERT INTO "comment" VALUES('a7ca1db9c7414e1a95e0c581411485e8','3de83577b31d4c578299533db268eb18','2553e70ed920471a9941914e943aa33a','No response.',NULL);
INSERT INTO "comment" VALUES('f8f4ece236544145a3bd44ae891242d6','3de83577b31d4c578299533db268eb18','e881a9fcb27d42d3bda3e7fac4387d70','No response.',NULL);
INSERT INTO "comment" VALUES('9c8d61fa10e14392bbecfa079015259c','3de83577b31d4c578299533db268eb18','98b5d258770d42ca8a06472f60b79395','No response.',NULL);
INSERT INTO "comment" VALUES('0cdd08abb5ae4e35a6b71f03286af9eb','3de83577b31d4c578299533db268eb18','a634698e235f4599bbd68ccbb5d7a774','No response.',NULL);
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
INSERT INTO "ds101_due_dates" VALUES('aaf84dc94ff24713bdea7b5f4c141a2d','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('972b149dfa1247cfa536796b5f25f4b8','26663 days, 0:00:00');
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
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.0');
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
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',1535084942,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',2.0,11.0,'[["first", "holds"]]','',219455702,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',3.0,7.0,'[["first", "holds"]]','',259756547,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',2.0,8.0,'[["first", "holds"]]','',1217486396,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',1535084942,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',2.0,11.0,'[["first", "holds"]]','',219455702,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',3.0,7.0,'[["first", "holds"]]','',259756547,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',2.0,8.0,'[["first", "holds"]]','',1217486396,1,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','89bf9b45c6a68b536d818d7e456c84e73347804e8b9fdd89d1160b9cc53edd05','','["it was run"]',1.5,'2026-12-30 12:04:59.155198');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','d493778a05fab5711dda158b42736efe8fb7bc74e5cc4e988029145d1fcd5375','','["it was run"]',1.5,'2026-12-30 12:04:59.837048');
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
INSERT INTO "grade" VALUES('a7f1947c21d94bcc8f385a431803a258','9f9903d19dbc45eeac528a3b387edea9','c05159bf8d83450186c5bd9a6b2d6eaa',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1ea02f63577f4b48ac9d2eb49e4c9919','9f9903d19dbc45eeac528a3b387edea9','cc7a58284ef745f6a8d089d9dc1c7252',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d70b499b57b94d0da2b96578eb07b2f7','9f9903d19dbc45eeac528a3b387edea9','38633c1914a64fb7bcb6b67c00487779',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3f4bb4b6ba7f43bf967a553aad3fdcfc','9f9903d19dbc45eeac528a3b387edea9','6bb19ca99ed7484b86d740b8af4ab5fe',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('e536104a42cc4f17a074a2c9e07f77a4','9f9903d19dbc45eeac528a3b387edea9','573c599664cb4e51b59eb93bbf8ec6d5',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('175a198bc79e4ba58a9e68908ea8bf30','9f9903d19dbc45eeac528a3b387edea9','bf62a42f79354091a14e746543b052ef',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d18cde1bdedc4a259bf4db58e999ca52','9f9903d19dbc45eeac528a3b387edea9','11b102f13c7c46bdaf80433b6243f4a6',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('4572c6f9e28b491d8e813e22e2557ea2','3de83577b31d4c578299533db268eb18','c05159bf8d83450186c5bd9a6b2d6eaa',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9618d5e9d2f34e0287897312792c6c09','3de83577b31d4c578299533db268eb18','cc7a58284ef745f6a8d089d9dc1c7252',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f5e013af91174d718d709dfde72df457','3de83577b31d4c578299533db268eb18','38633c1914a64fb7bcb6b67c00487779',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f9cee52fc7b6427e83a022fb927d6293','3de83577b31d4c578299533db268eb18','6bb19ca99ed7484b86d740b8af4ab5fe',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ce07e6d1105e4b6e9f246d5bb98263b6','3de83577b31d4c578299533db268eb18','573c599664cb4e51b59eb93bbf8ec6d5',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a638d3584b6d4728bdd5b8515b9ddf0c','3de83577b31d4c578299533db268eb18','bf62a42f79354091a14e746543b052ef',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b61cbd73581a4fee86bda53303484aca','3de83577b31d4c578299533db268eb18','11b102f13c7c46bdaf80433b6243f4a6',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('c05159bf8d83450186c5bd9a6b2d6eaa',4.0,'code');
INSERT INTO "grade_cells" VALUES('cc7a58284ef745f6a8d089d9dc1c7252',11.0,'code');
INSERT INTO "grade_cells" VALUES('38633c1914a64fb7bcb6b67c00487779',7.0,'code');
INSERT INTO "grade_cells" VALUES('6bb19ca99ed7484b86d740b8af4ab5fe',8.0,'code');
INSERT INTO "grade_cells" VALUES('573c599664cb4e51b59eb93bbf8ec6d5',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('bf62a42f79354091a14e746543b052ef',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('11b102f13c7c46bdaf80433b6243f4a6',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('0e57ada57f2c4dea86c56ea7f8bc5b80','lab01-framing','aaf84dc94ff24713bdea7b5f4c141a2d','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('ec7f7687d34f4f93b134e79690ebc85e');
INSERT INTO "solution_cells" VALUES('294a3b46532548ce913f2e4177264e13');
INSERT INTO "solution_cells" VALUES('faae68fc2090444baebc39ba7c1c0d41');
INSERT INTO "solution_cells" VALUES('2553e70ed920471a9941914e943aa33a');
INSERT INTO "solution_cells" VALUES('e881a9fcb27d42d3bda3e7fac4387d70');
INSERT INTO "solution_cells" VALUES('98b5d258770d42ca8a06472f60b79395');
INSERT INTO "solution_cells" VALUES('a634698e235f4599bbd68ccbb5d7a774');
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
INSERT INTO "source_cell" VALUES('e35954f2ae17430e8bdc7de46764c406','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message: a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8, and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','23cfb66997f25b6980f418a81d457d27','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('cd07cdee6475478cbd71831064458c57','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('416ff7a5524844ce9fde7fbabb1c8b00','decoder','code',0,'class Decoder:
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
        raise NotYet  # your code, in place of this line','8accc32c21089127ab8ce5374c24be22','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('a132494e5c484fd8bb139ad290329e52','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('8d1e21a3fe8e4a0d8dabc3dfc408b65f','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','60871c705278fe88eb5e856743bab503','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('b704928fb8ff43008b9b016ef6e1c1d4','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('b02902eb3cbd41fdb7519a7a0db45c3b','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or keeps the server
    waiting for `timeout` seconds, close its connection and keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','1064ddce0650872809a65ed37300db70','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('58072b54f69f466a92bee9042effe3de','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('e370355098d040b1b308ed882a246766','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('5c9f3637ff72494ca5d790aac76a0140','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','0e57ada57f2c4dea86c56ea7f8bc5b80');
INSERT INTO "source_cell" VALUES('379b1bd6862543758f6522eee81120b4','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','0e57ada57f2c4dea86c56ea7f8bc5b80');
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
INSERT INTO "submitted_assignment" VALUES('f8eb9b8f262a4a04b787edc7c8b0c64f','aaf84dc94ff24713bdea7b5f4c141a2d','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('972b149dfa1247cfa536796b5f25f4b8','aaf84dc94ff24713bdea7b5f4c141a2d','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('9f9903d19dbc45eeac528a3b387edea9','f8eb9b8f262a4a04b787edc7c8b0c64f','0e57ada57f2c4dea86c56ea7f8bc5b80',0,1.8);
INSERT INTO "submitted_notebook" VALUES('3de83577b31d4c578299533db268eb18','972b149dfa1247cfa536796b5f25f4b8','0e57ada57f2c4dea86c56ea7f8bc5b80',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
