package main

// This file edits the type information in memory, so that apidiff does not notice moves that a user's program
// cannot notice either. Suppose that a release declared consistency.Level, and that today package consistency says
//
//	type Level = check.Level
//
// where package check is private. Then check.Level is relabelled as consistency.Level wherever it occurs.
// The same is done to the release if the type has moved the other way.

import (
	"go/types"
	"reflect"
	"strings"
	"unsafe"
)

// qualifiedName identifies a type by the import path of its package and its name there.
type qualifiedName struct {
	importPath string
	name       string
}

// anyPrivatePackage is the label of the private types that no public package offers under a name of its own.
// A program can reach such a type through a field or a result, but cannot depend on its package.
const anyPrivatePackage = "private"

// undoMoves relabels the private types that the public packages of both modules mention. A module maps the import
// path of each public package to its type information.
func undoMoves(released, current module) {
	// Both tables are made first, because relabelling changes the names that they record.
	movedAway := aliasedTypes(current, released)
	movedBack := aliasedTypes(released, current)
	for _, public := range current {
		relabelPrivateTypes(public, movedAway)
	}
	for _, public := range released {
		relabelPrivateTypes(public, movedBack)
	}
}

// aliasedTypes finds the public types that are aliases in one version of the module, and declared in place in the other.
// It maps the name that each alias stands for to the public name.
func aliasedTypes(aliasing, declaring module) map[qualifiedName]qualifiedName {
	publicNames := map[qualifiedName]qualifiedName{}
	for importPath, public := range declaring {
		if aliasing[importPath] == nil {
			continue
		}
		for _, name := range public.Scope().Names() {
			declared, isDeclared := public.Scope().Lookup(name).(*types.TypeName)
			alias, isAliased := aliasing[importPath].Scope().Lookup(name).(*types.TypeName)
			if !isDeclared || !isAliased || declared.IsAlias() || !alias.IsAlias() {
				continue
			}
			if target, ok := types.Unalias(alias.Type()).(*types.Named); ok && target.Obj().Pkg() != nil {
				private := qualifiedName{importPath: target.Obj().Pkg().Path(), name: target.Obj().Name()}
				publicNames[private] = qualifiedName{importPath: importPath, name: name}
			}
		}
	}
	return publicNames
}

// relabelPrivateTypes relabels the types of every private package that the public package depends on. A type gets
// its entry in publicNames, or else keeps its name and is put in anyPrivatePackage.
func relabelPrivateTypes(public *types.Package, publicNames map[qualifiedName]qualifiedName) {
	for dependency := range dependencies(public) {
		if !strings.HasPrefix(dependency.Path(), "pinyon/") || isPublic(dependency.Path()) {
			continue
		}
		for _, name := range dependency.Scope().Names() {
			typeName, isType := dependency.Scope().Lookup(name).(*types.TypeName)
			if !isType {
				continue
			}
			label, moved := publicNames[qualifiedName{importPath: dependency.Path(), name: name}]
			if !moved {
				label = qualifiedName{importPath: anyPrivatePackage, name: name}
			}
			// apidiff recognizes the types of the package that it compares by pointer, and others by import path.
			home := public
			if label.importPath != public.Path() {
				home = types.NewPackage(label.importPath, "") // the package's name does not matter
			}
			setField(typeName, "pkg", home)
			setField(typeName, "name", label.name)
		}
	}
}

// dependencies returns the set of packages that root imports, directly or not.
func dependencies(root *types.Package) map[*types.Package]bool {
	found := map[*types.Package]bool{}
	var visit func(*types.Package)
	visit = func(importer *types.Package) {
		for _, imported := range importer.Imports() {
			if !found[imported] {
				found[imported] = true
				visit(imported)
			}
		}
	}
	visit(root)
	return found
}

// setField sets an unexported field of typeName, since package go/types has no way to relabel a type.
// If a later Go release renames the field, this panics, so the check cannot pass by accident.
func setField(typeName *types.TypeName, fieldName string, value any) {
	field := reflect.ValueOf(typeName).Elem().FieldByName(fieldName)
	writable := reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
	writable.Set(reflect.ValueOf(value))
}
